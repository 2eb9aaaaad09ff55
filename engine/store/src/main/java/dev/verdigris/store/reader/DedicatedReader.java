package dev.verdigris.store.reader;

import dev.verdigris.crr.capture.Capture;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ClientReader;
import dev.verdigris.store.ReaderActivity;
import dev.verdigris.store.TablePolicy;
import dev.verdigris.store.connection.ClientSqlAuthorizer;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A [ClientReader] with its own read-only connection and authorizer.
final class DedicatedReader implements ClientReader {
  /// The page cache is small because there may be a hundred of these readers. Cache misses are
  /// served by the operating system's file cache.
  private static final int CACHE_KIB = MemoryPlan.PROCESS.scaleCacheKib(512);

  private final Connection connection;
  private final ClientSqlAuthorizer authorizer = new ClientSqlAuthorizer(null);
  private final ReaderActivity activity;
  private final LongSupplier schemaGeneration;
  private final Runnable onClose;
  private long knownGeneration = -1;
  private Supplier<@Nullable TablePolicy> policy = () -> null;

  DedicatedReader(
      ReaderFactory factory,
      ReaderActivity activity,
      BooleanSupplier shouldInterrupt,
      LongSupplier schemaGeneration,
      Runnable onClose) {
    this.activity = activity;
    this.schemaGeneration = schemaGeneration;
    this.onClose = onClose;
    this.connection = factory.open(CACHE_KIB);
    Capture.registerStubs(connection);
    connection.authorizer(authorizer);
    connection.stopWhen(() -> activity.isInterrupted() || shouldInterrupt.getAsBoolean());
  }

  @Override
  public Connection connection() {
    return connection;
  }

  @Override
  public boolean refresh() {
    long generation = schemaGeneration.getAsLong();
    if (generation == knownGeneration) {
      return false;
    }
    connection.refreshSchema();
    knownGeneration = generation;
    return true;
  }

  @Override
  public Statement prepare(String sql) {
    activity.recordSql(sql);
    authorizer.enable();
    try {
      authorizer.statements(connection).check(sql, policy.get());
      return connection.cached(sql);
    } finally {
      authorizer.disable();
    }
  }

  @Override
  public Statement describe(String sql) {
    authorizer.enableForDescribe();
    try {
      authorizer.statements(connection).check(sql, policy.get());
      return connection.prepare(sql);
    } finally {
      authorizer.disable();
    }
  }

  @Override
  public @Nullable String denialReason() {
    return authorizer.denialReason();
  }

  @Override
  public ReaderActivity activity() {
    return activity;
  }

  @Override
  public void close() {
    onClose.run();
    connection.close();
  }

  @Override
  public void restrictTables(Supplier<@Nullable TablePolicy> newPolicy) {
    policy = newPolicy;
  }
}
