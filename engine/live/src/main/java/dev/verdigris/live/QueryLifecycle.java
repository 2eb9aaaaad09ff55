package dev.verdigris.live;

import dev.verdigris.live.plan.Plan;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Admits queries, schedules their full evaluations on runner threads, stores the output of those
/// runs, and removes queries. Guarded by the engine's lock.
final class QueryLifecycle {
  private static final System.Logger LOG = System.getLogger(LiveEngine.class.getName());

  /// After a full re-evaluation, a query pauses for this multiple of its run time.
  static final int PAUSE_FACTOR = 4;

  /// The upper limit of that pause.
  static final long PAUSE_NANOS_MAX = 10_000_000_000L;

  /// A fully evaluated query that must catch up from the snapshot it ran on, which is still held.
  record CatchUp(LiveQuery query, Snapshot snapshot, TouchedRows writtenDuringRun) {}

  private final QueryRegistry registry;
  private final WorkerPool<QueryRunner> runners;
  private final SnapshotPair snapshots;
  private final ResultWriter results;
  private final SubscriptionIds subscriptionIds;
  private final ChangeHistory history;
  private final ChangePublisher publisher;
  private final Consumer<Runnable> afterCommit;
  private final LongSupplier nanoClock;
  private final TemplateIndex templates = new TemplateIndex();
  private final PublicationWaiters waiters = new PublicationWaiters();

  /// For each keyed query that is being fully evaluated, the rows written since the evaluation
  /// started.
  private final Map<LiveQuery, TouchedRows> running = new LinkedHashMap<>();

  private final List<CatchUp> catchingUp = new ArrayList<>();
  private final PriorityQueue<LiveQuery> due =
      new PriorityQueue<>(Comparator.comparingLong(LiveQuery::dueNanos));
  private boolean cleaning = true;

  /// @param afterCommit runs an action once the writes of the current step have been committed
  QueryLifecycle(
      LiveConfig config,
      QueryRegistry registry,
      WorkerPool<QueryRunner> runners,
      SnapshotPair snapshots,
      ResultWriter results,
      Consumer<Runnable> afterCommit) {
    this.registry = registry;
    this.runners = runners;
    this.snapshots = snapshots;
    this.results = results;
    this.afterCommit = afterCommit;
    this.nanoClock = config.nanoClock();
    this.subscriptionIds = new SubscriptionIds(results, registry);
    this.history = new ChangeHistory(results, registry, config.historyBytesMax());
    this.publisher = new ChangePublisher(results, history);
  }

  SubscriptionIds subscriptionIds() {
    return subscriptionIds;
  }

  ChangeHistory history() {
    return history;
  }

  ChangePublisher publisher() {
    return publisher;
  }

  TemplateIndex templates() {
    return templates;
  }

  /// Returns the callers that wait for all queries. While there are any, no query pauses.
  PublicationWaiters waiters() {
    return waiters;
  }

  /// Starts the stored queries.
  void load() {
    for (ResultLoader.StoredQuery stored : new ResultLoader(results).load()) {
      var query = new LiveQuery(stored, registry.bufferedBytes());
      query.setIdleSince(nanoClock.getAsLong());
      registry.add(query);
      subscriptionIds.load(query);
      history.count(query, stored.historyBytes());
      start(query);
    }
  }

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
    snapshots.listen();
    if (compiled.schemaVersion() != snapshots.before().schemaVersion()) {
      snapshots.markOutdated();
      return new Admission.Outdated();
    }
    if (query.number() == 0) {
      query.admit(results.create(query.id(), query.sql(), compiled.columns()), compiled.columns());
      subscriptionIds.create(query);
      if (query.isDurable() && results.isSynced()) {
        query.markSynced(query.id()); // The ID is committed before any row is sent.
      }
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
            compiled.plan(), plan -> PointLookups.isBounded(plan, snapshots.before().connection()));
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
      if (!run.query().isOpen()) {
        results.applyBuffers(); // No client sees these rows yet, so they need no commit.
      }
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
      query.pause(
          awaited ? 0 : Math.min(nanos * PAUSE_FACTOR, PAUSE_NANOS_MAX), nanoClock.getAsLong());
      if (plan(query) instanceof Plan.Keyed) {
        catchingUp.add(new CatchUp(query, snapshot, Objects.requireNonNull(running.get(query))));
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
      afterCommit.accept(() -> query.channel().open(query.lastChange()));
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

  void end(LiveQuery query, String message) {
    remove(query);
    afterCommit.accept(() -> query.channel().end(EventJson.error(message)));
  }

  void remove(LiveQuery query) {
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

  /// Schedules a full re-evaluation, which starts when the query's pause has elapsed.
  void scheduleFullEvaluation(LiveQuery query) {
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

  /// Schedules another full evaluation, because too much changed during the one that just finished.
  void rescheduleFullEvaluation(LiveQuery query) {
    running.remove(query);
    query.setRunning(false);
    query.setStale(true);
    due.add(query);
  }

  /// Recompiles all queries after a schema change has invalidated their plans.
  void startAll() {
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

  void publish(LiveQuery query, List<Difference> differences) {
    addChanges(query, differences, true);
    history.enforceLimit();
  }

  /// @return false if the query needs a full re-evaluation, which has been scheduled
  boolean addChanges(LiveQuery query, List<Difference> differences, boolean isLast) {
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

  /// Starts the re-evaluations that are due.
  ///
  /// @return the nanoseconds until the next one is due
  long runDue(long now) {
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

  /// @param pastNanos any time before the current step began
  void endPause(LiveQuery query, long pastNanos) {
    if (due.remove(query)) {
      query.makeDue(pastNanos);
      due.add(query);
    }
  }

  /// Returns whether a keyed query is being fully evaluated.
  boolean hasKeyedRuns() {
    return !running.isEmpty();
  }

  /// Records written rows for the keyed queries that are being fully evaluated.
  void addWrittenDuringRuns(TouchedRows touched) {
    running.values().forEach(writtenDuringRun -> writtenDuringRun.add(touched));
  }

  boolean hasCatchUps() {
    return !catchingUp.isEmpty();
  }

  /// Returns the finished runs of keyed queries. The caller must pass each query to
  /// [#finishCatchUp], [#rescheduleFullEvaluation] or [#end].
  List<CatchUp> takeCatchUps() {
    List<CatchUp> taken = List.copyOf(catchingUp);
    catchingUp.clear();
    return taken;
  }

  /// Publishes what was written during a run. From then on, the query is maintained incrementally
  /// with the other queries of its template.
  void finishCatchUp(LiveQuery query, List<Difference> differences) {
    running.remove(query);
    publish(query, differences);
    if (!query.isStale()) {
      Objects.requireNonNull(query.template()).add(query);
    }
    complete(query);
  }

  /// Deletes a small batch of obsolete data, so that cleanup does not delay publishing.
  ///
  /// @return whether more remains
  boolean cleanUp() {
    cleaning = cleaning && results.deleteOrphans();
    return history.deleteExpired() || cleaning;
  }
}
