package dev.verdigris.store.replica;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.merge.MergeAttemptException;
import dev.verdigris.crr.merge.MergeRetryPolicy;
import dev.verdigris.crr.merge.MergedRows;
import dev.verdigris.crr.tables.ProtectedTable;
import dev.verdigris.model.DbVersion;
import dev.verdigris.schema.ClusterSchema;
import dev.verdigris.schema.Ddl;
import dev.verdigris.schema.Permission;
import dev.verdigris.schema.SchemaChange;
import dev.verdigris.schema.SchemaException;
import dev.verdigris.schema.SchemaText;
import dev.verdigris.schema.SchemaView;
import dev.verdigris.schema.UserTriggers;
import dev.verdigris.store.Commit;
import dev.verdigris.store.RemoteResult;
import dev.verdigris.store.SchemaResult;
import dev.verdigris.store.connection.ClientSqlAuthorizer;
import dev.verdigris.versionvector.PendingVersionVector;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Changes the replicated tables of a replica to match its schema files and the cluster schema.
public final class SchemaManager {
  private final TransactionManager transactions;
  private final Engine engine;
  private final ClientSqlAuthorizer authorizer;
  private boolean usesClusterSchema;
  private boolean hasDeferredTransfer;

  SchemaManager(TransactionManager transactions, Engine engine, ClientSqlAuthorizer authorizer) {
    this.transactions = transactions;
    this.engine = engine;
    this.authorizer = authorizer;
  }

  /// Changes the replicated tables to match the `CREATE TABLE` and `CREATE INDEX` statements in
  /// `texts`.
  ///
  /// @throws SchemaException if the change is not possible; the database is unchanged
  public SchemaResult applyFiles(List<SchemaText> texts, Permission permission) {
    SchemaResult result =
        changeTables(() ->
            SchemaChange.apply(
                engine,
                texts,
                permission,
                usesClusterSchema ? clusterSchema().tables() : List.of()));
    authorizer.setFileTables(result.outcome().locations());
    return result;
  }

  /// Sets the effect of client DDL. In cluster mode, also applies the DDL of other nodes.
  public SchemaResult setDdlMode(Ddl mode) {
    authorizer.setDdlMode(mode);
    usesClusterSchema = mode == Ddl.CLUSTER;
    return reconcileWithCluster();
  }

  /// In cluster mode, changes the local tables to match the cluster schema. Call this after the
  /// schema files change, because tables created with DDL may reference the tables in those files.
  public SchemaResult reconcileWithCluster() {
    return usesClusterSchema ? applyClusterSchema(true) : SchemaResult.NOTHING;
  }

  /// See [dev.verdigris.store.SchemaAdministration#schemaMismatches].
  public Map<String, String> mismatches() {
    engine.reloadIfInvalidated();
    var mismatches = new TreeMap<>(new UserTriggers(engine).broken());
    mismatches.putAll(SchemaView.readFailures(engine.sql()));
    return mismatches;
  }

  /// Returns whether changes to these tables require [#applyClusterSchema].
  boolean isClusterSchemaChangedBy(Set<String> changedTables) {
    return usesClusterSchema && ClusterSchema.isTouched(engine, changedTables);
  }

  /// Records the writes that the drops among some merged rows discard.
  void recordDroppedWrites(MergedRows merged) {
    if (isClusterSchemaChangedBy(merged.tables())) {
      merged.forEachPage(clusterSchema()::recordDroppedWrites);
    }
  }

  SchemaResult applyClusterSchema(boolean filesChanged) {
    return changeTables(() -> reconcileClusterSchema(filesChanged));
  }

  /// Like [#applyClusterSchema], within the transaction of a merge.
  SchemaResult applyClusterSchemaInMerge(PendingVersionVector pending, MergeRetryPolicy retryPolicy)
      throws MergeAttemptException {
    return changeTablesInTransaction(() -> reconcileClusterSchema(false), pending, retryPolicy);
  }

  private SchemaChange.Outcome reconcileClusterSchema(boolean filesChanged) {
    ClusterSchema cluster = clusterSchema();
    SchemaChange.Outcome outcome = cluster.reconcile(filesChanged);
    hasDeferredTransfer = cluster.hasDeferredTransfer();
    return outcome;
  }

  /// Returns whether the DDL or rows of a split table have waited for a sync that has now ended.
  boolean isDeferredTransferDue() {
    return hasDeferredTransfer && !engine.awaitsDependencies();
  }

  /// Leaves a deferred transfer to the next change of the cluster schema.
  void cancelDeferredTransfer() {
    hasDeferredTransfer = false;
  }

  private ClusterSchema clusterSchema() {
    return new ClusterSchema(engine, table -> authorizer.locationOf(table) != null);
  }

  /// Creates the table of protected records, so that its rows are not kept in shadow storage,
  /// which clients can read.
  SchemaResult createProtectedTable() {
    return changeTables(() -> {
      authorizer.recordProtectedChange();
      createProtectedTable(engine);
      return SchemaChange.Outcome.of(List.of(), List.of());
    });
  }

  static void createProtectedTable(Engine engine) {
    engine.sql().connection().exec(ProtectedTable.CREATE);
    engine.alterations().replicate(ProtectedTable.NAME);
    engine.alterations().finish();
  }

  /// Moves protected records out of shadow storage, where version 0.1.0 has put them.
  public SchemaResult adoptProtectedRecords() {
    return ProtectedTable.isInShadowStorage(engine.tables())
        ? createProtectedTable()
        : SchemaResult.NOTHING;
  }

  /// Starts to replicate a local table. Its existing rows become a new local version.
  public void replicate(String table) {
    changeTables(() -> {
      engine.alterations().replicate(table);
      engine.alterations().finish();
      return SchemaChange.Outcome.of(List.of(table), List.of());
    });
  }

  /// Replaces all triggers with newly generated replication triggers.
  public void recreateTriggers() {
    transactions.inTransaction(engine::recreateTriggers);
  }

  private SchemaResult changeTables(Supplier<SchemaChange.Outcome> change) {
    return transactions.runWithRetries(
        MergeRetryPolicy.withSavepoints(),
        retryPolicy -> {
          PendingVersionVector pending = transactions.versionVector().beginTransaction();
          SchemaResult result = changeTablesInTransaction(change, pending, retryPolicy);
          transactions.commit(pending);
          return result;
        });
  }

  private SchemaResult changeTablesInTransaction(
      Supplier<SchemaChange.Outcome> change,
      PendingVersionVector pending,
      MergeRetryPolicy retryPolicy)
      throws MergeAttemptException {
    DbVersion version = pending.get(transactions.actor()).head().next();
    engine.refresh();
    engine.sql().enforceForeignKeys(false); // Foreign keys would prevent table rebuilds.
    SchemaChange.Outcome outcome;
    engine.beginCapture(version);
    engine.writeClocksImmediately();
    try {
      outcome = change.get();
    } finally {
      engine.endCapture();
    }
    engine.refresh();
    engine.recheckForeignKeys(outcome.changed());
    engine.reconcileTriggers();
    // Cached statements were compiled for the old tables.
    transactions.connection().clearStatementCache();
    Commit commit = transactions.recordVersion(pending, version, true);
    Engine.ApplyResult merged = transactions.inMergeMode(() -> engine.retryParked(retryPolicy));
    transactions.recordMergedRows(merged);
    transactions.recordSchemaChange();
    return new SchemaResult(
        outcome, commit, RemoteResult.of(Collections.emptySortedMap(), merged, engine.hasParked()));
  }
}
