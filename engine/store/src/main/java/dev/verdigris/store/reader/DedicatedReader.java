package dev.verdigris.store.reader;

import dev.verdigris.crr.capture.Capture;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ClientReader;
import dev.verdigris.store.ReaderActivity;
import dev.verdigris.store.connection.ClientSqlAuthorizer;
import dev.verdigris.store.connection.Connections;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A [ClientReader] with its own read-only connection and authorizer.
final class DedicatedReader implements ClientReader {
  /// Memory for pages; there may be a hundred of these. What is missing comes from the system's
  /// cache of the file.
  private static final int CACHE_KIB = 512;

  private final Connection connection;
  private final ClientSqlAuthorizer guard = new ClientSqlAuthorizer(null);
  private final ReaderActivity activity;
  private final LongSupplier schemaChanges;
  private final Runnable closed;
  private long knownChanges = -1;

  DedicatedReader(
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

  @Override
  public Connection connection() {
    return connection;
  }

  @Override
  public boolean refresh() {
    long changes = schemaChanges.getAsLong();
    if (changes == knownChanges) {
      return false;
    }
    connection.refreshSchema();
    knownChanges = changes;
    return true;
  }

  @Override
  public Statement prepare(String sql) {
    activity.runs(sql);
    guard.on();
    try {
      return connection.cached(sql);
    } finally {
      guard.off();
    }
  }

  @Override
  public Statement describe(String sql) {
    guard.onForShow();
    try {
      return connection.prepare(sql);
    } finally {
      guard.off();
    }
  }

  @Override
  public @Nullable String refusal() {
    return guard.refusal();
  }

  @Override
  public ReaderActivity activity() {
    return activity;
  }

  @Override
  public void close() {
    closed.run();
    connection.close();
  }
}
