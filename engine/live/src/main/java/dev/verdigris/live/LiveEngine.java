package dev.verdigris.live;

import dev.verdigris.store.ChangeSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Maintains the results of all live queries. Guarded by the lock of the [LiveThread], which calls
/// [#step] whenever there may be work.
///
/// Between steps, the engine holds a snapshot of the last published state. A step opens a new
/// snapshot, evaluates the rows written in between against both snapshots, and publishes the
/// differences. They are committed to the results database later, in batches.
final class LiveEngine implements AutoCloseable {
  /// The interval of periodic maintenance, which also commits the buffered changes.
  static final long MAINTENANCE_INTERVAL_NANOS = 1_000_000_000;

  /// How long queries wait, while all runners are busy with long queries, before a thread is added.
  static final long POOL_GROWTH_NANOS = 50_000_000;

  private final LiveConfig config;
  private final LiveThread live;
  private final QueryRegistry registry;
  private final WorkerPool<QueryRunner> runners;
  private final SnapshotPair snapshots;
  private final ResultWriter results;
  private final QueryLifecycle queries;
  private final TableSubscriptions tables;
  private final WriteEvaluator writes;
  private final WorkerPool<ResultCheckpointer> checkpointer;
  private final List<Runnable> afterCommit = new ArrayList<>();
  private final long openedNanos;
  private final ResultWaiters resultWaiters = new ResultWaiters();
  private long lastMaintenanceNanos;
  private long lastPruneNanos;
  private long lastPoolGrowthNanos = System.nanoTime();

  LiveEngine(
      ChangeSource store,
      LiveConfig config,
      LiveThread live,
      QueryRegistry registry,
      WorkerPool<QueryRunner> runners) {
    this.config = config;
    this.live = live;
    this.registry = registry;
    this.runners = runners;
    this.snapshots = new SnapshotPair(store, live);
    try {
      this.results = new ResultWriter(config.directory());
    } catch (RuntimeException e) {
      snapshots.close();
      throw e;
    }
    this.queries =
        new QueryLifecycle(config, registry, runners, snapshots, results, afterCommit::add);
    this.tables =
        new TableSubscriptions(registry.bufferedBytes(), queries.publisher(), afterCommit::add);
    this.writes = new WriteEvaluator(store, live, snapshots, queries, tables, results);
    this.checkpointer =
        new WorkerPool<>("live-log", 1, () -> new ResultCheckpointer(config.directory()));
    this.openedNanos = now();
    this.lastMaintenanceNanos = openedNanos;
    this.lastPruneNanos = lastMaintenanceNanos;
  }

  /// Starts the stored queries. Call this first, and close the engine even if it fails.
  void load() {
    queries.load();
    results.commit();
    updateSyncing();
  }

  private long now() {
    return config.nanoClock().getAsLong();
  }

  /// Makes the current step commit, and schedules an action for after that commit.
  void afterCommit(Runnable action) {
    afterCommit.add(action);
  }

  /// Performs all pending work.
  ///
  /// @return how many nanoseconds the thread may sleep unless it is woken
  long step() {
    writes.evaluatePending();
    queries.publisher().publish();
    long now = now();
    boolean isMaintenanceDue = now - lastMaintenanceNanos >= MAINTENANCE_INTERVAL_NANOS;
    if (isMaintenanceDue) {
      maintain(now);
      lastMaintenanceNanos = now;
    }
    boolean cleaned = !queries.cleanUp();
    completeWaiters();
    if (isMaintenanceDue || !afterCommit.isEmpty() || results.isCommitDue()) {
      commit();
    }
    List<Runnable> actions = List.copyOf(afterCommit);
    afterCommit.clear();
    actions.forEach(Runnable::run);
    limitWal();
    // Key feeds need no maintenance. Once nothing is subscribed, it stops the store's feed.
    boolean needsMaintenance =
        registry.size() > 0
            || !tables.byTable().isEmpty()
            || (snapshots.isListening() && tables.isEmpty());
    long wait =
        Math.min(
            queries.runDue(now), needsMaintenance ? MAINTENANCE_INTERVAL_NANOS : Long.MAX_VALUE);
    if (runners.hasQueuedJobs()) {
      growRunnerPool();
      wait = Math.min(wait, POOL_GROWTH_NANOS);
    }
    return cleaned ? wait : 0;
  }

  /// Commits the buffered changes to the results database.
  void commit() {
    queries.history().enforceLimit();
    results.commit();
  }

  QueryLifecycle queries() {
    return queries;
  }

  SnapshotPair snapshots() {
    return snapshots;
  }

  /// Makes the query of a subscription durable, and starts syncing changes to disk.
  ///
  /// @return false if a checkpoint or a reader is delaying that. It is tried again periodically
  boolean makeDurable(LiveQuery query, UUID id) {
    if (!registry.contains(query)) {
      return true;
    }
    queries.subscriptionIds().markDurable(query, id);
    if (!results.syncsChanges()) {
      results.setSyncsChanges(true);
    }
    return results.isSynced();
  }

  /// All queries share one file, so all are synced while any is durable.
  private void updateSyncing() {
    results.setSyncsChanges(
        config.syncsChanges() || registry.all().stream().anyMatch(LiveQuery::isDurable));
  }

  /// Starts a checkpoint of the results when it is due. Waits for one that has fallen behind, so
  /// that the WAL restarts before the next step.
  private void limitWal() {
    if (results.beginCheckpoint()) {
      boolean syncsChanges = results.syncsChanges();
      checkpointer.submit(worker -> {
        worker.checkpoint(syncsChanges);
        live.submit(engine -> engine.results.restartWal());
      });
    }
    if (results.isCheckpointBehind()) {
      var done = new BlockingReply<Boolean>();
      checkpointer.submit(_ -> done.complete(true));
      try {
        done.get(live::isClosing);
      } catch (BlockingReply.StoppedException _) {
        // Closing the database checkpoints it.
      }
    }
  }

  /// See [WriteEvaluator#tryEvaluateInline].
  boolean tryStepInline() {
    return queries.waiters().isEmpty() && resultWaiters.isEmpty() && writes.tryEvaluateInline();
  }

  private void growRunnerPool() {
    long now = System.nanoTime();
    if (now - lastPoolGrowthNanos >= POOL_GROWTH_NANOS) {
      lastPoolGrowthNanos = now;
      runners.growIfStalled(LiveQueries.RUNNERS_MAX);
    }
  }

  /// Subscribes a new stream to the updates of a table.
  ///
  /// @throws SubscriptionRejectedException if there is no such table
  Subscription subscribeToTable(String table) {
    snapshots.listen();
    return tables.subscribe(table, snapshots.before());
  }

  KeyFeed follow(Collection<String> names, Runnable wake) {
    snapshots.listen();
    return tables.follow(names, wake, snapshots.before());
  }

  private void maintain(long now) {
    tables.maintain();
    boolean pruneByAge = now - lastPruneNanos >= config.changeRetention().toNanos();
    lastPruneNanos = pruneByAge ? now : lastPruneNanos;
    long rows = 0;
    for (LiveQuery query : registry.all()) {
      rows += query.rows();
      QueryTemplate template = query.template();
      if (template != null && !query.isRunning()) {
        query.addCost(template.costPerQuery());
      }
      query.updateCost(now - lastMaintenanceNanos);
      query.channel().updateBufferedBytes();
      if (query.expireChanges(pruneByAge)) {
        queries.history().addExpired(query);
      }
      if (now - openedNanos >= config.idleTimeout().toNanos()) {
        queries.subscriptionIds().expire(query);
      }
      if (query.channel().subscriberCount() > 0) {
        query.setIdleSince(now);
      } else if (now - query.idleSinceNanos() >= config.idleTimeout().toNanos()
          && registry.removeIdle(query)) {
        queries.remove(query);
        afterCommit(() -> query.channel().end(null));
      }
    }
    results.resizeCache(rows);
    queries.templates().all().forEach(QueryTemplate::resetCost);
    updateSyncing();
    if (tables.isEmpty() && registry.size() == 0) {
      snapshots.stopListening();
    }
  }

  /// Calls `done` once all earlier commits have been published.
  void whenPublished(Runnable done) {
    queries.waiters().add(snapshots.lastOffered(), done);
  }

  /// Calls `done` once the result of `query` includes all earlier commits, or the query has ended.
  /// Without a query, calls it once the table streams and key feeds include them.
  void whenCurrent(@Nullable LiveQuery query, Runnable done) {
    resultWaiters.add(query, snapshots.lastOffered(), done);
  }

  private void completeWaiters() {
    long processed = snapshots.lastPublished();
    resultWaiters.complete(
        processed,
        registry,
        query -> queries.endPause(query, lastMaintenanceNanos),
        this::afterCommit);
    queries.waiters().complete(processed, registry, this::afterCommit);
  }

  @Override
  public void close() {
    snapshots.stopListening();
    tables.close();
    checkpointer.close();
    results.close();
    snapshots.close();
  }
}
