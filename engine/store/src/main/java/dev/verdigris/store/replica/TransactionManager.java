package dev.verdigris.store.replica;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.merge.MergeAttemptException;
import dev.verdigris.crr.merge.MergeRetryPolicy;
import dev.verdigris.crr.tables.ProtectedTable;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.TriggerRollbacks;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorRecords;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Seq;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.EpochState;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.Commit;
import dev.verdigris.store.Feed;
import dev.verdigris.store.FeedListener;
import dev.verdigris.store.TransactionRolledBackException;
import dev.verdigris.store.connection.ClientSqlAuthorizer;
import dev.verdigris.store.feed.FeedQueue;
import dev.verdigris.time.HybridClock;
import dev.verdigris.versionvector.PendingVersionVector;
import dev.verdigris.versionvector.VersionVector;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Begins, commits and rolls back the SQLite transactions of a replica, and keeps the version
/// vector, the change feed and the schema generation consistent with them.
public final class TransactionManager {
  private final Connection connection;
  private final Engine engine;
  private final ClientSqlAuthorizer authorizer;
  private final HybridClock clock;
  private final ActorId actor;
  private final VersionVector versionVector;

  private final AtomicLong schemaGeneration = new AtomicLong();
  private Runnable beforeCommit = () -> {};
  private @Nullable FeedQueue feed;
  private BooleanSupplier includesChanges = () -> false;
  private boolean hasUncommittedSchemaChange;
  private Runnable protectedListener = () -> {};

  TransactionManager(
      Connection connection, Engine engine, ClientSqlAuthorizer authorizer, HybridClock clock) {
    this.connection = connection;
    this.engine = engine;
    this.authorizer = authorizer;
    this.clock = clock;
    this.actor = engine.actor();
    this.versionVector = engine.loadVersionVector();
  }

  Connection connection() {
    return connection;
  }

  public ActorId actor() {
    return actor;
  }

  /// Reads the stored epochs.
  public EpochState epochs() {
    ActorRecords stored = engine.epochs().load();
    EpochState.Current epoch = engine.localEpoch().current();
    return new EpochState(
        stored.withEpochs(
            actor,
            stored.get(actor).epochs().stream().filter(other -> other.id() != epoch.id()).toList()),
        epoch);
  }

  /// Returns the version vector as of the last commit.
  public VersionVector versionVector() {
    return versionVector;
  }

  /// Returns the last committed local version.
  DbVersion localHead() {
    return versionVector.get(actor).head();
  }

  /// Returns a counter that increases after each commit that changes a table, index, view or
  /// trigger. Thread-safe.
  public long schemaGeneration() {
    return schemaGeneration.get();
  }

  /// Sets the condition under which commits include the [changes][Commit#changes] of small versions.
  public void includeChangesInCommits(BooleanSupplier condition) {
    includesChanges = condition;
  }

  /// Registers a hook that runs after a transaction's last write and before its `COMMIT`. An
  /// exception from the hook must roll back the whole transaction.
  public void beforeCommit(Runnable hook) {
    beforeCommit = hook;
  }

  /// Starts a change feed for `listener`, replacing the current feed.
  public Feed startFeed(FeedListener listener) {
    var started = new FeedQueue(listener);
    feed = started;
    return started;
  }

  /// Sets the action that runs after a commit that may have changed protected records.
  public void onProtectedChange(Runnable listener) {
    protectedListener = listener;
  }

  /// Returns the listener of the current change feed, or null if there is no feed.
  @Nullable FeedListener feedListener() {
    return feed == null ? null : feed.listener();
  }

  void begin() {
    engine.sql().control("BEGIN IMMEDIATE");
    if (feed != null) {
      feed.begin();
      feed = feed.isStopped() ? null : feed;
    }
  }

  /// Commits a transaction that adds versions, and publishes them.
  ///
  /// @return the changed entries of the version vector
  SortedMap<ActorId, ActorVersions> commit(PendingVersionVector pending) {
    return versionVector.commit(pending, this::commit);
  }

  void commit() {
    List<RowKey> discarded = engine.discardLog().finish();
    if (!discarded.isEmpty()) {
      recordLocalRows(discarded);
    }
    commitAndNotifyFeed();
    if (hasUncommittedSchemaChange) {
      hasUncommittedSchemaChange = false;
      schemaGeneration.incrementAndGet();
    }
    if (authorizer.takeProtectedChange()) {
      protectedListener.run();
    }
  }

  private void commitAndNotifyFeed() {
    beforeCommit.run();
    if (feed == null) {
      engine.sql().control("COMMIT");
      return;
    }
    boolean committed = false;
    feed.offer();
    try {
      engine.sql().control("COMMIT");
      committed = true;
    } finally {
      feed.finish(committed);
    }
  }

  void rollback() {
    if (connection.inTransaction()) { // SQLite may already have rolled back automatically.
      engine.sql().control("ROLLBACK");
    }
    engine.onRollback();
  }

  void rollbackUnless(boolean committed) {
    if (!committed) {
      rollback();
    }
  }

  /// Runs `work` in a transaction of its own, which is rolled back if `work` throws.
  void inTransaction(Runnable work) {
    begin();
    boolean committed = false;
    try {
      work.run();
      commit();
      committed = true;
    } finally {
      rollbackUnless(committed);
    }
  }

  /// Appends the changes that the transaction has captured to the version log, and adds the
  /// version to `pending`.
  ///
  /// @return null if no replicated row was touched, in which case the version is not used
  @Nullable Commit recordVersion(
      PendingVersionVector pending, DbVersion version, boolean reliesOnStoredRows) {
    return recordVersion(pending, version, reliesOnStoredRows, () -> {});
  }

  /// @param inspection may read the recorded rows, and fail the transaction
  @Nullable Commit recordVersion(
      PendingVersionVector pending,
      DbVersion version,
      boolean reliesOnStoredRows,
      Runnable inspection) {
    if (!connection.inTransaction() || engine.mustRollBack()) {
      throw new TransactionRolledBackException();
    }
    engine.ensureCaptureFiresFirst();
    if (authorizer.takeSchemaChange()) {
      recordSchemaChange();
    }
    if (!engine.hasCaptured()) {
      engine.keys().store(); // A client can generate keys without storing them.
      return null;
    }
    if (feed != null) {
      engine.forEachCaptured(feed::touch);
    }
    Timestamp timestamp = clock.now();
    EpochState.Current renewedEpoch = engine.localEpoch().add(version);
    Seq lastSeq = engine.record(version, timestamp);
    inspection.run();
    if (engine.tables().haveConflicts()) {
      resolveConflicts(() -> engine.maintainConstraints(version));
    }
    Changeset.Full changes =
        includesChanges.getAsBoolean() ? engine.readFresh(version, timestamp) : null;
    // Last, because any statement can be interrupted, and `pending` is not rolled back with a
    // member.
    pending.recordLocalCommit(actor, version);
    return new Commit(
        pending.get(actor),
        version,
        lastSeq,
        timestamp,
        changes,
        renewedEpoch,
        engine.localEpoch().current().id(),
        reliesOnStoredRows,
        versionVector.snapshot());
  }

  /// Records that the current transaction changes the schema.
  void recordSchemaChange() {
    hasUncommittedSchemaChange = true;
    if (feed != null) {
      feed.touchSchema();
    }
  }

  /// Runs the resolution of constraint conflicts in merge mode, and adds the rows that it returns
  /// to the change feed.
  void resolveConflicts(Supplier<List<RowKey>> resolution) {
    authorizer.beginMerging();
    try {
      List<RowKey> changed = resolution.get();
      if (feed != null) {
        feed.touch(changed);
      }
    } finally {
      authorizer.endMerging();
    }
  }

  /// Merges remote versions within the current transaction.
  @FunctionalInterface
  interface Merge {
    Engine.ApplyResult run() throws MergeAttemptException;
  }

  /// Runs `merge` in [merge mode][ClientSqlAuthorizer#beginMerging].
  Engine.ApplyResult inMergeMode(Merge merge) throws MergeAttemptException {
    authorizer.beginMerging();
    try {
      return merge.run();
    } finally {
      authorizer.endMerging();
    }
  }

  /// Adds rows of a table that is not replicated to the change feed.
  void recordLocalRows(List<RowKey> rows) {
    if (feed != null) {
      feed.touch(rows);
    }
  }

  /// Adds the rows that a merge has changed to the change feed.
  void recordMergedRows(Engine.ApplyResult merged) {
    if (merged.touched().tables().contains(ProtectedTable.NAME)) {
      authorizer.recordProtectedChange();
    }
    if (feed != null) {
      merged.touched().forEachPage(feed::touch);
    }
  }

  /// The body of a transaction that merges remote versions. It starts after `BEGIN` and must call
  /// [#commit].
  @FunctionalInterface
  interface MergeAttempt<T> {
    T run(MergeRetryPolicy retryPolicy) throws MergeAttemptException;
  }

  /// Repeats `attempt` until it commits. Each failure makes the retry policy more conservative.
  <T> T runWithRetries(MergeRetryPolicy retryPolicy, MergeAttempt<T> attempt) {
    TriggerRollbacks rollbacks = engine.sql().triggerRollbacks();
    rollbacks.clear();
    try {
      return retry(retryPolicy, rollbacks, attempt);
    } finally {
      rollbacks.clear();
    }
  }

  private <T> T retry(
      MergeRetryPolicy retryPolicy, TriggerRollbacks rollbacks, MergeAttempt<T> attempt) {
    while (true) {
      begin();
      boolean committed = false;
      try {
        T result = attempt.run(retryPolicy);
        committed = true;
        return result;
      } catch (MergeAttemptException failure) {
        if (!rollbacks.takeProgress()) {
          retryPolicy.escalate(failure);
        }
      } catch (SqliteException failure) {
        if (!rollbacks.takeProgress() && !retryPolicy.escalate(failure)) {
          throw failure;
        }
      } finally {
        rollbackUnless(committed);
      }
    }
  }
}
