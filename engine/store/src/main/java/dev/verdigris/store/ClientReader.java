package dev.verdigris.store;

import dev.verdigris.crr.capture.Capture;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The database as a client reads it who stays, on a platform thread of its own: its queries need
/// no other thread. For that thread alone.
public final class ClientReader implements AutoCloseable {
  /// Memory for pages; there may be a hundred of these. What is missing comes from the system's
  /// cache of the file.
  private static final int CACHE_KIB = 512;

  private final Connection connection;
  private final ClientSqlAuthorizer guard = new ClientSqlAuthorizer(null);
  private final ReaderActivity activity;
  private final LongSupplier schemaChanges;
  private final Runnable closed;
  private long knownChanges = -1;

  ClientReader(
      Path file,
      ReaderActivity activity,
      BooleanSupplier stop,
      LongSupplier schemaChanges,
      Runnable closed) {
    this.activity = activity;
    this.schemaChanges = schemaChanges;
    this.closed = closed;
    this.connection = Connections.reader(file, CACHE_KIB);
    Capture.createForShow(connection);
    connection.authorizer(guard);
    connection.stopWhen(() -> activity.isInterrupted() || stop.getAsBoolean());
  }

  /// For what the node itself has to do there, beside clients' SQL.
  public Connection connection() {
    return connection;
  }

  /// To be called before a statement that begins while no other runs.
  ///
  /// @return whether tables, views or indexes have changed since it was last called
  public boolean refresh() {
    long changes = schemaChanges.getAsLong();
    if (changes == knownChanges) {
      return false;
    }
    connection.refreshSchema();
    knownChanges = changes;
    return true;
  }

  /// Compiles exactly one query and keeps it, once closed, for the next time.
  public Statement prepare(String sql) {
    activity.runs(sql);
    guard.on();
    try {
      return connection.cached(sql);
    } finally {
      guard.off();
    }
  }

  /// Compiles any one statement to learn about it: one that writes must not be run.
  public Statement describe(String sql) {
    guard.onForShow();
    try {
      return connection.prepare(sql);
    } finally {
      guard.off();
    }
  }

  /// Why the last statement that was refused was, for people; null if none was.
  public @Nullable String refusal() {
    return guard.refusal();
  }

  /// What it is at: between its `begin` and `end` it may be interrupted for holding an old
  /// snapshot.
  public ReaderActivity activity() {
    return activity;
  }

  @Override
  public void close() {
    closed.run();
    connection.close();
  }
}
