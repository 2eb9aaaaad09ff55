package dev.verdigris.store.replica;

import static dev.verdigris.store.StoreLog.LOG;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.merge.MergeAttemptException;
import dev.verdigris.crr.merge.MergeRetryPolicy;
import dev.verdigris.crr.reap.PushFilter;
import dev.verdigris.crr.tables.ProtectedTable;
import dev.verdigris.crr.tables.SiteVersion;
import dev.verdigris.crr.versions.ProvisionalVersionsTable;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.ProvisionalState;
import dev.verdigris.protocol.Effect;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.RemoteResult;
import dev.verdigris.store.SchemaResult;
import dev.verdigris.versionvector.PendingVersionVector;
import java.lang.System.Logger.Level;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Merges the changesets of other nodes into a replica.
public final class ChangeMerger {
  private final TransactionManager transactions;
  private final Engine engine;
  private final SchemaManager schema;
  private final ConstraintActions actions;

  /// Whether the current batch has got as far as its schema changes.
  private boolean isChangingSchema;

  private @Nullable RuntimeException schemaFailure;

  ChangeMerger(
      TransactionManager transactions,
      Engine engine,
      SchemaManager schema,
      ConstraintActions actions) {
    this.transactions = transactions;
    this.engine = engine;
    this.schema = schema;
    this.actions = actions;
  }

  /// Merges a batch together with the cluster schema changes that result from it, and then runs its
  /// constraint actions. A version that cannot be merged is parked and does not block the others.
  public RemoteResult apply(List<Changeset> batch) {
    return apply(new Effect.Apply(batch));
  }

  /// Like [#apply(List)], and stores the epochs and provisional versions in the same transaction.
  public RemoteResult apply(Effect.Apply effect) {
    if (!ProtectedTable.isPresent(engine.tables()) && hasProtectedRecords(effect.batch())) {
      // The table is empty, so this creates no version.
      schema.createProtectedTable();
    }
    DbVersion localHead = transactions.localHead();
    Merged merged = merge(effect);
    RemoteResult result =
        merged.result().schema() == null ? applySchemaChanges(merged.result()) : merged.result();
    return result.and(actions.runAfterMerge(merged.versions(), localHead));
  }

  /// Applies the cluster schema changes that follow from committed rows.
  RemoteResult applySchemaChanges(RemoteResult committed) {
    RemoteResult result = committed;
    if (ProtectedTable.isInShadowStorage(engine.tables())) { // after a repair
      result = result.and(schema.createProtectedTable());
    }
    if (schema.isClusterSchemaChangedBy(result.touched().tables())
        || schema.isDeferredTransferDue()) {
      result = tryApplyClusterSchema(result);
    }
    return result;
  }

  /// The caller must learn of the committed rows even if the schema cannot be applied. The next change of the
  /// cluster schema tries again.
  private RemoteResult tryApplyClusterSchema(RemoteResult committed) {
    try {
      RemoteResult result = committed.and(schema.applyClusterSchema(false));
      schemaFailure = null;
      return result;
    } catch (RuntimeException failure) {
      boolean isDiskError = failure instanceof SqliteException sqlite && sqlite.isDiskError();
      if (!isDiskError) {
        if (isFatal(failure)) {
          throw failure;
        }
        schema.cancelDeferredTransfer(); // Every batch would repeat it.
      }
      if (schemaFailure == null || !failure.toString().equals(schemaFailure.toString())) {
        LOG.log(
            Level.WARNING,
            "merged remote changes, but failed to apply the cluster schema",
            failure);
      }
      schemaFailure = failure;
      return committed;
    }
  }

  /// Returns why the cluster schema could not be applied after a merge, or null if the last attempt has succeeded.
  public @Nullable RuntimeException schemaFailure() {
    return schemaFailure;
  }

  private static boolean isFatal(RuntimeException failure) {
    return failure instanceof SqliteException sqlite && sqlite.isFatal();
  }

  private static boolean hasProtectedRecords(List<Changeset> batch) {
    for (Changeset changeset : batch) {
      if (changeset instanceof Changeset.Full full) {
        for (Change change : full.changes()) {
          if (change.table().equals(ProtectedTable.NAME)) {
            return true;
          }
        }
      }
    }
    return false;
  }

  private static boolean hasDdl(List<Changeset> batch) {
    return batch.stream().anyMatch(it -> it instanceof Changeset.Full full && full.changesSchema());
  }

  private record Merged(RemoteResult result, List<SiteVersion> versions) {}

  /// Readers must not see the rows of a DDL transaction under the previous schema, in which a replaced table
  /// is empty. But a schema that cannot be applied must not stop replication, so the batch then commits alone.
  private Merged merge(Effect.Apply effect) {
    isChangingSchema = false;
    try {
      return merge(effect, /* changesSchema= */ true);
    } catch (RuntimeException failure) {
      if (!isChangingSchema || isFatal(failure)) {
        throw failure;
      }
      return merge(effect, /* changesSchema= */ false);
    }
  }

  private Merged merge(Effect.Apply effect, boolean changesSchema) {
    // A schema change retries the parked versions, which are likely to fail again.
    boolean retriesParked = changesSchema && hasDdl(effect.batch()) && engine.hasParked();
    return transactions.runWithRetries(
        retriesParked ? MergeRetryPolicy.withSavepoints() : MergeRetryPolicy.optimistic(),
        retryPolicy -> {
          PendingVersionVector pending = transactions.versionVector().beginTransaction();
          Engine.ApplyResult merged = store(effect, pending, retryPolicy);
          boolean hasParked = engine.hasParked();
          List<SiteVersion> versions = merged.touched().versions();
          if (!changesSchema || !schema.isClusterSchemaChangedBy(merged.touched().tables())) {
            return new Merged(
                RemoteResult.of(transactions.commit(pending), merged, hasParked), versions);
          }
          isChangingSchema = true;
          SchemaResult applied = schema.applyClusterSchemaInMerge(pending, retryPolicy);
          var updated = new TreeMap<>(transactions.commit(pending));
          schemaFailure = null;
          if (applied.commit() != null) {
            updated.remove(transactions.actor()); // That commit reports the local version.
          }
          return new Merged(RemoteResult.of(updated, merged, hasParked).and(applied), versions);
        });
  }

  private Engine.ApplyResult store(
      Effect.Apply effect, PendingVersionVector pending, MergeRetryPolicy retryPolicy)
      throws MergeAttemptException {
    engine.refresh();
    engine.saveEpochs(effect.epochs());
    List<Changeset> admitted =
        PushFilter.apply(
            engine.sql(), engine.tables(), engine.epochs(), effect.batch(), effect.pushed());
    Engine.ApplyResult merged =
        transactions.inMergeMode(() -> engine.apply(pending, admitted, retryPolicy));
    schema.recordDroppedWrites(merged.touched());
    engine.save(pending);
    ProvisionalState provisional = effect.provisional();
    if (provisional != null) {
      ProvisionalVersionsTable.save(engine.sql(), provisional);
    }
    engine.gcMarks().checkAwaitedVersions();
    transactions.recordMergedRows(merged);
    return merged;
  }

  /// Tries again to merge the parked versions.
  public RemoteResult retryParked() {
    return transactions.runWithRetries(
        MergeRetryPolicy.optimistic(),
        retryPolicy -> {
          engine.refresh();
          Engine.ApplyResult merged =
              transactions.inMergeMode(() -> engine.retryParked(retryPolicy));
          transactions.recordMergedRows(merged);
          boolean hasParked = engine.hasParked();
          transactions.commit();
          return RemoteResult.of(Collections.emptySortedMap(), merged, hasParked);
        });
  }
}
