package dev.verdigris.store;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A read connection dedicated to one client session. Queries run on the session's own platform
/// thread, and no other thread may use the reader.
public interface ClientReader extends AutoCloseable {
  /// Returns the underlying connection, for SQL that the node itself runs.
  Connection connection();

  /// Reloads the schema if it has changed. Call this before starting a statement when no other
  /// statement is running.
  ///
  /// @return whether a table, view or index has changed since the last call
  boolean refresh();

  /// Compiles exactly one query, which is cached for reuse when it is closed.
  Statement prepare(String sql);

  /// Compiles any single statement in order to inspect it. A statement that writes must not be run.
  Statement describe(String sql);

  /// Returns why the last denied statement was denied, or null if none was.
  @Nullable String denialReason();

  /// Returns this reader's activity. Between its `begin` and `end`, a query may be interrupted for
  /// holding an old read snapshot.
  ReaderActivity activity();

  @Override
  void close();

  /// Rejects later statements that use a table for which the client has no grant.
  ///
  /// @param policy called for each statement; a null result allows all tables
  void restrictTables(Supplier<@Nullable TablePolicy> policy);
}
