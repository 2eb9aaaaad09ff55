package dev.verdigris.store.replica;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.verify.DivergenceTable;
import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.connection.ClientSqlAuthorizer;
import dev.verdigris.store.connection.Connections;
import dev.verdigris.time.HybridClock;
import dev.verdigris.verify.Difference;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/// The connection that writes a database, and the components that operate on it.
///
/// `Replica` exposes these components to single-threaded callers, and the
/// writer thread of a `Store` uses them directly. Not thread-safe: it has one
/// owner at a time, which must be a platform thread.
public final class ReplicaCore implements AutoCloseable {
  private final Engine engine;
  private final TransactionManager transactions;
  private final LocalWrites localWrites;
  private final SchemaManager schema;
  private final ConstraintActions actions;
  private final ChangeMerger merger;
  private final TombstoneCollector tombstones;
  private final StorageControl storage;

  private ReplicaCore(Connection connection, Engine engine, HybridClock clock, ActorId seed) {
    var authorizer = new ClientSqlAuthorizer(engine.tables());
    this.engine = engine;
    engine.beginEpoch(clock, seed.high() ^ seed.low());
    this.transactions = new TransactionManager(connection, engine, authorizer, clock);
    this.localWrites = new LocalWrites(transactions, engine, authorizer);
    this.schema = new SchemaManager(transactions, engine, authorizer);
    this.actions = new ConstraintActions(transactions, localWrites, engine, authorizer);
    this.merger = new ChangeMerger(transactions, engine, schema, actions);
    this.tombstones = new TombstoneCollector(transactions, engine);
    this.storage = new StorageControl(transactions, engine);
    engine.advanceClock(clock);
    connection.authorizer(authorizer);
  }

  /// Opens a database. Creates it if it does not exist and the configuration supplies an actor ID.
  public static ReplicaCore open(ReplicaConfig config, HybridClock clock) {
    Connection connection = Connections.writer(config);
    try {
      connection.exec("BEGIN IMMEDIATE");
      Engine engine = Engine.open(connection, config.actorIfNew());
      BuiltInObjects.createMissingTables(connection);
      connection.exec("COMMIT");
      return new ReplicaCore(
          connection,
          engine,
          clock,
          Objects.requireNonNullElse(config.actorIfNew(), engine.actor()));
    } catch (Throwable e) {
      connection.close();
      throw e;
    }
  }

  public Connection connection() {
    return transactions.connection();
  }

  public Engine engine() {
    return engine;
  }

  public TransactionManager transactions() {
    return transactions;
  }

  public LocalWrites localWrites() {
    return localWrites;
  }

  public SchemaManager schema() {
    return schema;
  }

  public ConstraintActions actions() {
    return actions;
  }

  public ChangeMerger merger() {
    return merger;
  }

  public RowRepairer repairer() {
    return new RowRepairer(transactions, engine, merger);
  }

  /// Replaces the stored list of rows that are, or may be, wrong.
  public void saveDivergence(List<Difference> open) {
    transactions.inTransaction(() -> DivergenceTable.save(engine.sql(), open));
  }

  public TombstoneCollector tombstones() {
    return tombstones;
  }

  public StorageControl storage() {
    return storage;
  }

  /// Removes the discarded writes that have exceeded their retention.
  ///
  /// @param nowEpochSecond the time against which the ages of tombstones are measured too
  public void expireDiscardedWrites(long nowEpochSecond) {
    transactions.inTransaction(() -> {
      List<RowKey> expired = engine.discardLog().expire(nowEpochSecond);
      if (!expired.isEmpty()) {
        transactions.recordLocalRows(expired);
      }
    });
  }

  /// Replaces the stored list of cluster members.
  public void saveMembers(List<PersistedMember> members) {
    transactions.inTransaction(() -> engine.saveMembers(members));
  }

  /// Commits changes to internal tables that are not replicated.
  public void writeLocalState(Consumer<Connection> work) {
    transactions.inTransaction(() -> work.accept(connection()));
  }

  /// Stores the cluster ID, 0 to 65,535.
  public void setClusterId(int id) {
    transactions.inTransaction(() -> engine.setClusterId(id));
  }

  @Override
  public void close() {
    engine.close();
    connection().close();
  }
}
