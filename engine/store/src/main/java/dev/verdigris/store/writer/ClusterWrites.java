package dev.verdigris.store.writer;

import static dev.verdigris.store.StoreLog.LOG;

import dev.verdigris.deletion.LocalRows;
import dev.verdigris.protocol.Effect;
import dev.verdigris.schema.Ddl;
import dev.verdigris.schema.Permission;
import dev.verdigris.schema.SchemaChange;
import dev.verdigris.schema.SchemaText;
import dev.verdigris.store.ActionCount;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.RemoteResult;
import dev.verdigris.store.SchemaResult;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.replica.PendingActionScan;
import dev.verdigris.store.replica.ReplicaCore;
import dev.verdigris.verify.VerifyRequest;
import dev.verdigris.verify.VerifyResponse;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs the writes that keep a node in step with its cluster: remote changesets, schema changes and
/// repairs. Publishes the local versions that they produce. Thread-safe.
public final class ClusterWrites {

  private final Writer writer;
  private final CommitNotifier commits;
  private final DiskMonitor disk;

  /// Held by the writer thread during a merge and its consequences.
  private final Lock merging = new ReentrantLock();

  public ClusterWrites(Writer writer, CommitNotifier commits, DiskMonitor disk) {
    this.writer = writer;
    this.commits = commits;
    this.disk = disk;
  }

  /// See [dev.verdigris.store.Replication#apply].
  public void merge(Effect.Apply effect, Consumer<@Nullable RemoteResult> onCompletion) {
    writer.addRemote(
        new Writer.ExclusiveJob() {
          @Override
          public void run(ReplicaCore replica) {
            RemoteResult result = null;
            merging.lock();
            try {
              result = replica.merger().apply(effect);
              disk.commitSucceeded();

              publishConsequences(result);
            } catch (RuntimeException e) {
              disk.suspectDiskFailure(e);
              if (Writer.isFatal(e)) {
                throw e;
              }
              LOG.log(Level.WARNING, "failed to merge a batch of remote changes", e);
            } finally {
              merging.unlock();
              onCompletion.accept(result);
            }
          }

          @Override
          public void reject(StoreException reason) {
            onCompletion.accept(null);
          }

          @Override
          public Deadline deadline() {
            return Deadline.NONE;
          }
        });
  }

  /// See [dev.verdigris.store.Replication#awaitRunningMerge].
  @SuppressWarnings("LockNotBeforeTry") // Nothing runs while the lock is held.
  public void awaitRunningMerge() {
    merging.lock();
    merging.unlock();
  }

  /// See [dev.verdigris.store.SchemaAdministration#applySchema(Deadline, List, Permission)].
  public SchemaResult applySchemaFiles(
      Deadline deadline, List<SchemaText> texts, Permission permission) {
    return writer.callLocal(
        deadline,
        replica -> {
          SchemaResult result = replica.schema().applyFiles(texts, permission);
          commits.publish(result.commit());
          // A table that references a dropped table could not be written until it is reconciled.
          reportClusterSchemaChange(replica.schema().reconcileWithCluster());
          return result;
        });
  }

  /// See [dev.verdigris.store.SchemaAdministration#setDdlMode].
  public SchemaResult setDdlMode(Deadline deadline, Ddl mode) {
    return writer.callLocal(
        deadline,
        replica -> {
          reportClusterSchemaChange(replica.schema().adoptProtectedRecords());
          SchemaResult result = replica.schema().setDdlMode(mode);
          reportClusterSchemaChange(result);
          return result;
        });
  }

  /// See [dev.verdigris.store.SchemaAdministration#applyPendingActions].
  public List<ActionCount> applyPendingActions(
      @Nullable String table, boolean isDryRun, Runnable awaitMissingWrites) {
    PendingActionScan scan =
        writer.callLocal(Deadline.NONE, replica -> replica.actions().scanPending(table));
    while (writer.callLocal(Deadline.NONE, _ -> scan.readPage())) {
      awaitMissingWrites.run();
      writer.callLocal(
          Deadline.NONE,
          _ -> {
            commits.publish(scan.applyPage(isDryRun));
            return true;
          });
    }
    return scan.counts();
  }

  /// Writes the repairs that the comparison with peers has decided on.
  public VerifyResponse repair(VerifyRequest.Repair request) {
    Consumer<RuntimeException> onFailed =
        cause -> {
          disk.suspectDiskFailure(cause);
          LOG.log(
              Level.WARNING,
              "cannot repair a row table={0} reason={1}",
              request.table().name(),
              String.valueOf(cause.getMessage()));
        };
    return writer.call(
        replica -> replica.repairer().repair(request, this::publishConsequences, onFailed));
  }

  /// See [LocalRows#resolve].
  public LocalRows.Outcome resolveAbsent(List<LocalRows.Finding> findings) {
    return writer.call(
        replica -> replica.repairer().resolveAbsent(findings, this::publishConsequences));
  }

  private void publishConsequences(RemoteResult result) {
    if (result.schema() != null) {
      reportClusterSchemaChange(result.schema());
    }
    commits.publish(result.orphanCommit());
  }

  /// Logs the result of applying the cluster schema, and publishes its commit.
  private void reportClusterSchemaChange(SchemaResult result) {
    SchemaChange.Outcome outcome = result.outcome();
    if (!outcome.changed().isEmpty()) {
      LOG.log(Level.INFO, "applied the cluster schema changed={0}", outcome.changed());
    }
    outcome
        .failures()
        .forEach((table, reason) ->
            LOG.log(
                Level.WARNING,
                "cannot apply the cluster definition of a table on this node table={0}"
                    + " reason={1}",
                table,
                reason));
    outcome
        .overruled()
        .forEach(definition ->
            LOG.log(
                Level.WARNING,
                "schema definition overridden by concurrent DDL on another node definition={0}",
                definition));
    if (!outcome.droppedTriggers().isEmpty()) {
      LOG.log(
          Level.WARNING,
          "dropped the triggers on a table that another node has dropped or rebuilt; recreate those"
              + " that you need triggers={0}",
          outcome.droppedTriggers());
    }
    commits.publish(result.commit());
  }
}
