package dev.verdigris.bench.engine;

import dev.verdigris.sqlite.Statement;
import java.nio.file.Path;
import java.util.function.Consumer;

/// A plain or replicated database that runs transactions.
interface Database extends AutoCloseable {
  /// Prepares a statement or returns a cached one.
  @FunctionalInterface
  interface Session {
    Statement prepare(String sql);
  }

  Path file();

  void transact(Consumer<Session> work);

  /// Runs one statement in a transaction of its own.
  default void execute(String sql) {
    transact(
        session -> {
          try (Statement statement = session.prepare(sql)) {
            statement.run();
          }
        });
  }

  /// Checkpoints and truncates the WAL.
  void checkpoint();

  @Override
  void close();
}
