package dev.verdigris.live;

import dev.verdigris.json.RowValues;
import dev.verdigris.live.plan.KeyRange;
import dev.verdigris.live.plan.Plan;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.ChangeSource;
import dev.verdigris.store.Feed;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.WriteSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Maintains the results of all live queries. Guarded by the lock of the [LiveThread], which calls
/// [#step] whenever there may be work.
///
/// Between steps, the engine holds a snapshot of the last published state. A step opens a new
/// snapshot, evaluates the rows written in between against both snapshots, and publishes the
/// differences. They are committed to the results database later, in batches.
final class LiveEngine implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(LiveEngine.class.getName());

  /// The interval of periodic maintenance, which also commits the buffered changes.
  static final long MAINTENANCE_INTERVAL_NANOS = 1_000_000_000;

  /// The delay between attempts to register with the writer while its queue is full.
  private static final long BUSY_PAUSE_NANOS = 5_000_000;

  /// How long queries wait, while all runners are busy with long queries, before a thread is added.
  static final long POOL_GROWTH_NANOS = 50_000_000;

  /// The limit on result slices read in one step, which then takes a few tenths of a second. If a
  /// transaction changes more, the remaining queries are fully re-evaluated on runner threads, so
  /// that they do not delay other subscribers.
  static final int SLICES_PER_STEP_MAX = 10_000;

  /// The memory limit for the rows of those slices, of which several copies exist until they are
  /// published. Queries that exceed it are also fully re-evaluated.
  private static final long BYTES_PER_STEP_MAX = MemoryPlan.PROCESS.heapBytes() / 32;

  /// After a full re-evaluation, a query pauses for this multiple of its run time.
  static final int PAUSE_FACTOR = 4;

  /// The upper limit of that pause.
  static final long PAUSE_NANOS_MAX = 10_000_000_000L;

  /// The page cache size of each snapshot. SQLite clears the cache for each newer snapshot, which
  /// takes longer for a larger cache.
  private static final int CACHE_KIB = MemoryPlan.PROCESS.scaleCacheKib(4 * 1024);

  private final ChangeSource store;
  private final LiveConfig config;
  private final LiveThread live;
  private final QueryRegistry registry;
  private final WorkerPool<QueryRunner> runners;
  private final ResultWriter results;
  private final SubscriptionIds subscriptionIds;
  private final WorkerPool<ResultCheckpointer> checkpointer;
  private final List<Runnable> afterCommit = new ArrayList<>();
  private final long openedNanos;
  private final TemplateIndex templates = new TemplateIndex();
  private final ChangePublisher publisher;

  /// For each keyed query that is being fully evaluated, the rows written since the evaluation
  /// started.
  private final Map<LiveQuery, TouchedRows> running = new LinkedHashMap<>();

  private final List<CatchUp> catchingUp = new ArrayList<>();
  private final PriorityQueue<LiveQuery> due =
      new PriorityQueue<>(Comparator.comparingLong(LiveQuery::dueNanos));
  private final TableSubscriptions tables;
  private final ChangeHistory history;
  private final PublicationWaiters waiters = new PublicationWaiters();
  private final ResultWaiters resultWaiters = new ResultWaiters();
  private Snapshot before;
  private Snapshot after;
  private @Nullable Feed feed;
  private List<WriteSet> unprocessedWrites = List.of();
  private long lastPublished;
  private long lastMaintenanceNanos;
  private long lastPruneNanos;
  private long lastPoolGrowthNanos = System.nanoTime();
  private boolean cleaning = true;
  private int slicesLeft;
  private IncrementalEvaluator.MemoryBudget budget =
      new IncrementalEvaluator.MemoryBudget(BYTES_PER_STEP_MAX);

  /// Whether a runner has seen a different schema than the held snapshot. Some schema changes write
  /// no rows and would otherwise go unnoticed.
  private boolean outdated;

  /// A fully evaluated query that must catch up from the snapshot it ran on, which is still held.
  private record CatchUp(LiveQuery query, Snapshot snapshot) {}

  LiveEngine(
      ChangeSource store,
      LiveConfig config,
      LiveThread live,
      QueryRegistry registry,
      WorkerPool<QueryRunner> runners) {
    this.store = store;
    this.config = config;
    this.live = live;
    this.registry = registry;
    this.runners = runners;
    this.before = snapshot(store);
    this.after = snapshot(store);
    try {
      this.results = new ResultWriter(config.directory());
    } catch (RuntimeException e) {
      before.close();
      after.close();
      throw e;
    }
    this.subscriptionIds = new SubscriptionIds(results, registry);
    this.history = new ChangeHistory(results, registry, config.historyBytesMax());
    this.publisher = new ChangePublisher(results, history);
    this.tables = new TableSubscriptions(registry.bufferedBytes(), publisher, afterCommit::add);
    this.checkpointer =
        new WorkerPool<>("live-log", 1, () -> new ResultCheckpointer(config.directory()));
    this.openedNanos = now();
    this.lastMaintenanceNanos = openedNanos;
    this.lastPruneNanos = lastMaintenanceNanos;
  }

  /// Starts the stored queries. Call this first, and close the engine even if it fails.
  void load() {
    for (ResultWriter.StoredQuery stored : results.load()) {
      var query = new LiveQuery(stored, registry.bufferedBytes());
      query.setIdleSince(now());
      registry.add(query);
      subscriptionIds.load(query);
      history.count(query, stored.historyBytes());
      start(query);
    }
    results.commit();
    updateSyncing();
  }

  private static Snapshot snapshot(ChangeSource store) {
    Connection connection = store.openReader();
    connection.exec("PRAGMA cache_size = -" + CACHE_KIB);
    return new Snapshot(connection, Snapshot.STATEMENTS_MAX);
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
    Feed source = feed;
    if (source != null
        && (source.finished() > lastPublished || !catchingUp.isEmpty() || outdated)) {
      processWrites(source);
    }
    publisher.publish();
    long now = now();
    boolean isMaintenanceDue = now - lastMaintenanceNanos >= MAINTENANCE_INTERVAL_NANOS;
    if (isMaintenanceDue) {
      maintain(now);
      lastMaintenanceNanos = now;
    }
    boolean cleaned = !cleanUp();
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
        registry.size() > 0 || !tables.byTable().isEmpty() || (feed != null && tables.isEmpty());
    long wait =
        Math.min(runDue(now), needsMaintenance ? MAINTENANCE_INTERVAL_NANOS : Long.MAX_VALUE);
    if (runners.hasQueuedJobs()) {
      growRunnerPool();
      wait = Math.min(wait, POOL_GROWTH_NANOS);
    }
    return cleaned ? wait : 0;
  }

  /// Commits the buffered changes to the results database.
  void commit() {
    history.enforceLimit();
    results.commit();
  }

  SubscriptionIds subscriptionIds() {
    return subscriptionIds;
  }

  /// Makes the query of a subscription durable, and starts syncing changes to disk.
  ///
  /// @return false if a checkpoint or a reader is delaying that. It is tried again periodically
  boolean makeDurable(LiveQuery query, UUID id) {
    if (!registry.contains(query)) {
      return true;
    }
    subscriptionIds.markDurable(query, id);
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
      checkpointer.submit(
          worker -> {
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

  /// Publishes the last transaction if that takes little work; see [InlineEvaluation]. Must be
  /// called by the store's writer, so that no other transaction is in progress.
  ///
  /// @return false if a [#step] is needed
  boolean tryStepInline() {
    Feed source = feed;
    boolean isIdle = !outdated && running.isEmpty() && waiters.isEmpty() && resultWaiters.isEmpty();
    if (source == null || !isIdle || source.finished() != lastPublished + 1) {
      return false;
    }
    List<WriteSet> writeSets = takeWrites(source);
    unprocessedWrites = writeSets;
    InlineEvaluation evaluation =
        InlineEvaluation.of(writeSets.getFirst(), templates, tables.byTable());
    if (evaluation == null) {
      return false;
    }
    after.begin();
    if (after.schemaVersion() != before.schemaVersion() || !evaluation.evaluate(before, after)) {
      after.end();
      return false;
    }
    tables.addKeys(writeSets);
    boolean isConsistent = true;
    for (InlineEvaluation.QueryChanges changes : evaluation.queryChanges()) {
      isConsistent &= addChanges(changes.query(), changes.differences(), true);
    }
    for (InlineEvaluation.TableEvents events : evaluation.tableEvents()) {
      publisher.add(events.table(), events.lines());
    }
    boolean isJournaled = results.isRecoverable();
    if (isJournaled) {
      publisher.publish();
    }
    unprocessedWrites = List.of();
    advanceSnapshot(lastPublished + 1);
    return isJournaled && isConsistent && !results.isCommitDue();
  }

  /// Deletes a small batch of obsolete data, so that cleanup does not delay publishing.
  ///
  /// @return whether more remains
  private boolean cleanUp() {
    cleaning = cleaning && results.deleteOrphans();
    return history.deleteExpired() || cleaning;
  }

  private void growRunnerPool() {
    long now = System.nanoTime();
    if (now - lastPoolGrowthNanos >= POOL_GROWTH_NANOS) {
      lastPoolGrowthNanos = now;
      runners.growIfStalled(LiveQueries.RUNNERS_MAX);
    }
  }

  // Query admission.

  /// Schedules the compilation and full evaluation of a new or existing query.
  void start(LiveQuery query) {
    query.setRunning(true);
    runners.submit(runner -> runner.start(query));
  }

  /// Admits a compiled query before it is evaluated.
  Admission admit(LiveQuery query, QueryCompiler.Compiled compiled) {
    if (!registry.contains(query)) {
      return new Admission.Ended();
    }
    listen();
    if (compiled.schemaVersion() != before.schemaVersion()) {
      outdated = true;
      return new Admission.Outdated();
    }
    if (query.number() == 0) {
      query.admit(results.create(query.id(), query.sql(), compiled.columns()), compiled.columns());
      subscriptionIds.create(query);
    } else if (!Arrays.equals(query.columns(), compiled.columns())) {
      query.setFailure(EventStream.Failure.CHANGES_LOST);
      end(query, "a schema change altered the columns of the result: subscribe again");
      return new Admission.Ended();
    }
    QueryTemplate previousTemplate = query.template();
    if (previousTemplate != null) {
      previousTemplate.remove(query);
    }
    QueryTemplate template =
        templates.getOrCreate(
            compiled.plan(), plan -> PointLookups.isBounded(plan, before.connection()));
    query.setPlan(template, compiled.routingValues());
    Admission.Run run = beginRun(query);
    if (compiled.plan() instanceof Plan.Full) {
      template.add(query);
    }
    if (previousTemplate != null) {
      removeIfUnused(previousTemplate);
    }
    query.accepted().complete(true);
    return run;
  }

  private void listen() {
    while (feed == null) {
      try {
        feed = store.listen(live, _ -> before.begin());
        lastPublished = 0;
        unprocessedWrites = List.of();
      } catch (StoreException busy) {
        if (!busy.isRetryable() || live.isClosing()) {
          throw busy;
        }
        // Blocking is harmless: no query is active yet.
        LockSupport.parkNanos(this, BUSY_PAUSE_NANOS);
      }
    }
  }

  private Admission.Run beginRun(LiveQuery query) {
    query.setRunning(true);
    query.setStale(false);
    if (plan(query) instanceof Plan.Keyed) {
      running.put(query, new TouchedRows());
    }
    return new Admission.Run(query, query.nextRun(), plan(query).all(), query.routingValues());
  }

  private boolean isCurrent(Admission.Run run) {
    return run.query().run() == run.number() && registry.contains(run.query());
  }

  /// Applies a batch of the differences that a run has found.
  boolean applyBatch(Admission.Run run, List<Difference> differences) {
    if (isCurrent(run)) {
      addChanges(run.query(), differences, false);
      history.enforceLimit();
    }
    return true;
  }

  private static Plan plan(LiveQuery query) {
    return Objects.requireNonNull(query.template()).plan();
  }

  /// Finishes a run whose earlier batches have been applied.
  ///
  /// @param snapshot the snapshot that the run read, which is held until the caller gets its reply
  boolean finishRun(Admission.Run run, List<Difference> rest, Snapshot snapshot, long nanos) {
    LiveQuery query = run.query();
    if (isCurrent(run)) {
      publish(query, rest);
      query.addCost(nanos);
      boolean awaited = !query.isOpen() && plan(query) instanceof Plan.Keyed;
      query.pause(awaited ? 0 : Math.min(nanos * PAUSE_FACTOR, PAUSE_NANOS_MAX), now());
      if (plan(query) instanceof Plan.Keyed) {
        catchingUp.add(new CatchUp(query, snapshot));
      } else {
        complete(query);
      }
    }
    return true;
  }

  private void complete(LiveQuery query) {
    query.markRunCompleted();
    query.setRunning(false);
    if (!query.isOpen()) {
      query.open();
      results.complete(query.number());
      afterCommit(() -> query.channel().open(query.lastChange()));
    }
    if (query.isStale()) {
      due.add(query);
    }
  }

  /// Rejects a query that cannot be a live query.
  void reject(LiveQuery query, RuntimeException cause) {
    end(query, String.valueOf(cause.getMessage()));
    query.accepted().fail(cause);
  }

  /// Ends a query because its evaluation failed.
  void fail(Admission.Run run, String message) {
    if (isCurrent(run)) {
      end(run.query(), message);
    }
  }

  private void end(LiveQuery query, String message) {
    remove(query);
    afterCommit(() -> query.channel().end(EventJson.error(message)));
  }

  private void remove(LiveQuery query) {
    registry.remove(query);
    running.remove(query);
    due.remove(query);
    catchingUp.removeIf(entry -> entry.query() == query);
    waiters.remove(query);
    QueryTemplate template = query.template();
    if (template != null) {
      template.remove(query);
      removeIfUnused(template);
    }
    if (query.number() != 0) {
      results.drop(query.number());
      history.count(query, -query.historyBytes());
      cleaning = true;
    }
  }

  private void removeIfUnused(QueryTemplate template) {
    boolean used =
        template.size() > 0
            || running.keySet().stream().anyMatch(query -> query.template() == template);
    if (!used) {
      templates.remove(template);
    }
  }

  /// Subscribes a new stream to the updates of a table.
  ///
  /// @throws SubscriptionRejectedException if there is no such table
  Subscription subscribeToTable(String table) {
    listen();
    return tables.subscribe(table, before);
  }

  KeyFeed follow(Collection<String> names, Runnable wake) {
    listen();
    return tables.follow(names, wake, before);
  }

  // Change processing.

  private void processWrites(Feed source) {
    long finished = source.finished();
    after.begin();
    outdated = false;
    List<WriteSet> writeSets = takeWrites(source);
    unprocessedWrites = writeSets.stream().filter(entry -> entry.number() > finished).toList();
    if (after.schemaVersion() != before.schemaVersion()) {
      startAll();
      tables.onSchemaChanged(after);
    }
    var touched = new TouchedRows();
    writeSets.forEach(touched::add);
    running.values().forEach(writtenDuringRun -> writtenDuringRun.add(touched));
    slicesLeft = SLICES_PER_STEP_MAX;
    budget = new IncrementalEvaluator.MemoryBudget(BYTES_PER_STEP_MAX);
    for (QueryTemplate template : affectedTemplates(touched)) {
      evaluate(template, touched);
    }
    tables.addEvents(writeSets, finished, after);
    for (CatchUp entry : List.copyOf(catchingUp)) {
      // Shutdown interrupts running statements. The queries are re-evaluated at the next start.
      if (!live.isClosing()) {
        catchUp(entry);
      }
    }
    catchingUp.clear();
    publisher.publish();
    advanceSnapshot(finished);
  }

  private List<WriteSet> takeWrites(Feed source) {
    List<WriteSet> taken = source.take();
    if (unprocessedWrites.isEmpty()) {
      return taken;
    }
    var all = new ArrayList<WriteSet>(unprocessedWrites);
    all.addAll(taken);
    return all;
  }

  private void advanceSnapshot(long finished) {
    before.end();
    Snapshot free = before;
    before = after;
    after = free;
    lastPublished = finished;
  }

  private Set<QueryTemplate> affectedTemplates(TouchedRows touched) {
    var affected = new LinkedHashSet<QueryTemplate>();
    for (String table : touched.tables()) {
      affected.addAll(templates.affectedBy(table, KeyRange.enclosing(touched.keys(table))));
    }
    for (String table : touched.overflowedTables()) {
      for (QueryTemplate template : templates.affectedBy(table, KeyRange.ALL)) {
        affected.remove(template);
        template.all().forEach(this::scheduleFullEvaluation);
      }
    }
    return affected;
  }

  /// Computes the changes for the queries of one template.
  private void evaluate(QueryTemplate template, TouchedRows touched) {
    long started = System.nanoTime();
    try {
      var evaluator =
          new IncrementalEvaluator(
              store.statements(), template.plan(), before, after, template::has);
      touched.tables().forEach(table -> evaluator.addTouched(table, touched.keys(table)));
      evaluator
          .affectedSlices()
          .forEach(
              (routingValues, slices) -> {
                List<LiveQuery> queries = template.withRoutingValues(routingValues);
                slicesLeft -= slices.size();
                if (template.plan() instanceof Plan.Full || slicesLeft < 0) {
                  queries.forEach(this::scheduleFullEvaluation);
                } else {
                  publishSlices(evaluator, slices, queries);
                }
              });
    } catch (SqliteException failure) {
      rethrowIfFatal(failure);
      // Only the queries that caused the error will fail again.
      template.all().forEach(this::scheduleFullEvaluation);
    }
    template.addCost(System.nanoTime() - started);
  }

  private void publishSlices(
      IncrementalEvaluator evaluator,
      List<IncrementalEvaluator.Slice> slices,
      List<LiveQuery> queries) {
    try {
      List<Difference> differences = evaluator.differences(slices, budget);
      queries.forEach(query -> publish(query, differences));
    } catch (IncrementalEvaluator.BudgetExceededException _) {
      queries.forEach(this::scheduleFullEvaluation);
    } catch (SqliteException | RowValues.UnsendableRowException failure) {
      rethrowIfFatal(failure);
      queries.forEach(query -> end(query, String.valueOf(failure.getMessage())));
    }
  }

  private static void rethrowIfFatal(RuntimeException failure) {
    if (failure instanceof SqliteException sqliteFailure && sqliteFailure.isFatal()) {
      throw failure;
    }
  }

  /// Schedules a full re-evaluation, which starts when the query's pause has elapsed.
  private void scheduleFullEvaluation(LiveQuery query) {
    if (!query.isStale()) {
      query.setStale(true);
      if (plan(query) instanceof Plan.Keyed) {
        // Later incremental changes would not apply to a stored result that missed some.
        Objects.requireNonNull(query.template()).remove(query);
      }
      if (!query.isRunning()) {
        due.add(query);
      }
    }
  }

  /// Advances a result from the snapshot it was evaluated on to the newest one. From then on, the
  /// query is maintained incrementally with the other queries of its template.
  private void catchUp(CatchUp entry) {
    LiveQuery query = entry.query();
    TouchedRows writtenDuringRun = Objects.requireNonNull(running.remove(query));
    QueryTemplate template = Objects.requireNonNull(query.template());
    var tables = template.plan().tableProbes().keySet();
    if (query.isStale()
        || writtenDuringRun.overflowedTables().stream().anyMatch(tables::contains)) {
      rescheduleFullEvaluation(query);
      return;
    }
    var evaluator =
        new IncrementalEvaluator(
            store.statements(),
            template.plan(),
            entry.snapshot(),
            after,
            query.routingValues()::equals);
    var differences = new ArrayList<Difference>();
    try {
      writtenDuringRun
          .tables()
          .forEach(table -> evaluator.addTouched(table, writtenDuringRun.keys(table)));
      evaluator
          .affectedSlices()
          .values()
          .forEach(slices -> differences.addAll(evaluator.differences(slices, budget)));
    } catch (IncrementalEvaluator.BudgetExceededException _) {
      rescheduleFullEvaluation(query);
      return;
    } catch (SqliteException | RowValues.UnsendableRowException failure) {
      if (!live.isClosing()) {
        rethrowIfFatal(failure);
        end(query, String.valueOf(failure.getMessage()));
      }
      return;
    }
    publish(query, differences);
    if (!query.isStale()) {
      template.add(query);
    }
    complete(query);
  }

  /// Schedules another full evaluation, because too much changed during the one that just finished.
  private void rescheduleFullEvaluation(LiveQuery query) {
    query.setRunning(false);
    query.setStale(true);
    due.add(query);
  }

  /// Recompiles all queries after a schema change has invalidated their plans.
  private void startAll() {
    templates.clear();
    running.clear();
    catchingUp.clear();
    due.clear();
    for (LiveQuery query : registry.all()) {
      if (query.template() != null) {
        query.setPlan(null, List.of());
        query.nextRun();
        start(query);
      }
    }
  }

  private void publish(LiveQuery query, List<Difference> differences) {
    addChanges(query, differences, true);
    history.enforceLimit();
  }

  /// @return false if the query needs a full re-evaluation, which has been scheduled
  private boolean addChanges(LiveQuery query, List<Difference> differences, boolean isLast) {
    boolean isConsistent = publisher.add(query, differences, isLast);
    if (!isConsistent) {
      LOG.log(
          System.Logger.Level.WARNING,
          "stored live query result is inconsistent and will be re-evaluated query={0}",
          query.id());
      scheduleFullEvaluation(query);
    }
    return isConsistent;
  }

  // Timers and maintenance.

  /// Starts the re-evaluations that are due.
  ///
  /// @return the nanoseconds until the next one is due
  private long runDue(long now) {
    LiveQuery next = due.peek();
    while (next != null && (next.dueNanos() - now <= 0 || !waiters.isEmpty())) {
      due.remove();
      LiveQuery query = next;
      if (plan(query) instanceof Plan.Keyed) {
        start(query);
      } else {
        Admission.Run run = beginRun(query);
        runners.submit(runner -> runner.run(run));
      }
      next = due.peek();
    }
    return next == null ? Long.MAX_VALUE : Math.max(next.dueNanos() - now, 1);
  }

  private void maintain(long now) {
    tables.maintain();
    boolean pruneByAge = now - lastPruneNanos >= config.changeRetention().toNanos();
    lastPruneNanos = pruneByAge ? now : lastPruneNanos;
    for (LiveQuery query : registry.all()) {
      QueryTemplate template = query.template();
      if (template != null && !query.isRunning()) {
        query.addCost(template.costPerQuery());
      }
      query.updateCost(now - lastMaintenanceNanos);
      query.channel().updateBufferedBytes();
      if (query.expireChanges(pruneByAge)) {
        history.addExpired(query);
      }
      if (now - openedNanos >= config.idleTimeout().toNanos()) {
        subscriptionIds.expire(query);
      }
      if (query.channel().subscriberCount() > 0) {
        query.setIdleSince(now);
      } else if (now - query.idleSinceNanos() >= config.idleTimeout().toNanos()
          && registry.removeIdle(query)) {
        remove(query);
        afterCommit(() -> query.channel().end(null));
      }
    }
    templates.all().forEach(QueryTemplate::resetCost);
    updateSyncing();
    if (feed != null && tables.isEmpty() && registry.size() == 0) {
      feed.stop(); // Writers no longer need to record written keys.
      feed = null;
      before.end();
    }
  }

  /// Calls `done` once all earlier commits have been published.
  void whenPublished(Runnable done) {
    waiters.add(feed == null ? 0 : feed.lastOffered(), done);
  }

  /// Calls `done` once the result of `query` includes all earlier commits, or the query has ended.
  /// Without a query, calls it once the table streams and key feeds include them.
  void whenCurrent(@Nullable LiveQuery query, Runnable done) {
    resultWaiters.add(query, feed == null ? 0 : feed.lastOffered(), done);
  }

  private void endPause(LiveQuery query) {
    if (due.remove(query)) {
      query.makeDue(lastMaintenanceNanos); // any time before this step began

      due.add(query);
    }
  }

  private void completeWaiters() {
    long processed = feed == null ? Long.MAX_VALUE : lastPublished;
    resultWaiters.complete(processed, registry, this::endPause, this::afterCommit);
    waiters.complete(processed, registry, this::afterCommit);
  }

  // Snapshot release and shutdown.

  void releaseSnapshot() {
    before.end();
  }

  void reacquireSnapshot() {
    if (feed != null) {
      before.begin();
    }
  }

  @Override
  public void close() {
    if (feed != null) {
      feed.stop();
    }
    tables.close();
    checkpointer.close();
    results.close();
    before.close();
    after.close();
  }
}
