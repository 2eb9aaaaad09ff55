package dev.verdigris.live;

import dev.verdigris.live.plan.KeyRange;
import dev.verdigris.live.plan.Plan;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.sqlite.RowValues;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.ChangeSource;
import dev.verdigris.store.WriteSet;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// Turns the writes between two snapshots into the changes of all live queries and table
/// subscriptions. Guarded by the engine's lock.
final class WriteEvaluator {
  /// The limit on result slices read in one step, which then takes a few tenths of a second. If a
  /// transaction changes more, the remaining queries are fully re-evaluated on runner threads, so
  /// that they do not delay other subscribers.
  static final int SLICES_PER_STEP_MAX = 10_000;

  /// The memory limit for the rows of those slices, of which several copies exist until they are
  /// published. Queries that exceed it are also fully re-evaluated.
  private static final long BYTES_PER_STEP_MAX = MemoryPlan.PROCESS.heapBytes() / 32;

  private final ChangeSource store;
  private final LiveThread live;
  private final SnapshotPair snapshots;
  private final QueryLifecycle queries;
  private final TableSubscriptions tables;
  private final ResultWriter results;
  private final TemplateIndex templates;
  private final ChangePublisher publisher;
  private int slicesLeft;
  private IncrementalEvaluator.MemoryBudget budget =
      new IncrementalEvaluator.MemoryBudget(BYTES_PER_STEP_MAX);

  WriteEvaluator(
      ChangeSource store,
      LiveThread live,
      SnapshotPair snapshots,
      QueryLifecycle queries,
      TableSubscriptions tables,
      ResultWriter results) {
    this.store = store;
    this.live = live;
    this.snapshots = snapshots;
    this.queries = queries;
    this.tables = tables;
    this.results = results;
    this.templates = queries.templates();
    this.publisher = queries.publisher();
  }

  /// Publishes the last transaction if that takes little work; see [InlineEvaluation]. Must be
  /// called by the store's writer, so that no other transaction is in progress.
  ///
  /// @return false if a step is needed
  boolean tryEvaluateInline() {
    long finished = snapshots.lastFinished();
    if (snapshots.isOutdated()
        || queries.hasKeyedRuns()
        || finished - 1 != snapshots.lastPublished()) {
      return false;
    }
    List<WriteSet> writeSets = snapshots.takeWrites();
    InlineEvaluation evaluation =
        InlineEvaluation.of(writeSets.getFirst(), templates, tables.byTable());
    if (evaluation == null) {
      return false;
    }
    snapshots.beginNewest();
    if (snapshots.hasSchemaChanged()
        || !evaluation.evaluate(snapshots.before(), snapshots.after())) {
      snapshots.after().end();
      return false;
    }
    tables.addKeys(writeSets);
    boolean isConsistent = true;
    for (InlineEvaluation.QueryChanges changes : evaluation.queryChanges()) {
      isConsistent &= queries.addChanges(changes.query(), changes.differences(), true);
    }
    for (InlineEvaluation.TableEvents events : evaluation.tableEvents()) {
      publisher.add(events.table(), events.lines());
    }
    boolean isJournaled = results.isRecoverable();
    if (isJournaled) {
      publisher.publish();
    }
    snapshots.advance(finished);
    return isJournaled && isConsistent && !results.isCommitDue();
  }

  /// Evaluates and publishes all finished writes, and completes the finished runs.
  void evaluatePending() {
    long finished = snapshots.lastFinished();
    boolean hasWork =
        finished > snapshots.lastPublished() || queries.hasCatchUps() || snapshots.isOutdated();
    if (!snapshots.isListening() || !hasWork) {
      return;
    }
    snapshots.beginNewest();
    List<WriteSet> writeSets = snapshots.takeWrites();
    if (snapshots.hasSchemaChanged()) {
      queries.startAll();
      tables.onSchemaChanged(snapshots.after());
    }
    var touched = new TouchedRows();
    writeSets.forEach(touched::add);
    queries.addWrittenDuringRuns(touched);
    slicesLeft = SLICES_PER_STEP_MAX;
    budget = new IncrementalEvaluator.MemoryBudget(BYTES_PER_STEP_MAX);
    for (QueryTemplate template : affectedTemplates(touched)) {
      evaluate(template, touched);
    }
    tables.addEvents(writeSets, finished, snapshots.after());
    for (QueryLifecycle.CatchUp entry : queries.takeCatchUps()) {
      // Shutdown interrupts running statements. The queries are re-evaluated at the next start.
      if (!live.isClosing()) {
        catchUp(entry);
      }
    }
    publisher.publish();
    snapshots.advance(finished);
  }

  private Set<QueryTemplate> affectedTemplates(TouchedRows touched) {
    var affected = new LinkedHashSet<QueryTemplate>();
    for (String table : touched.tables()) {
      affected.addAll(templates.affectedBy(table, KeyRange.enclosing(touched.keys(table))));
    }
    for (String table : touched.overflowedTables()) {
      for (QueryTemplate template : templates.affectedBy(table, KeyRange.ALL)) {
        affected.remove(template);
        template.all().forEach(queries::scheduleFullEvaluation);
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
              store.statements(),
              template.plan(),
              snapshots.before(),
              snapshots.after(),
              template.routingValues());
      touched.tables().forEach(table -> evaluator.addTouched(table, touched.keys(table)));
      evaluator
          .affectedSlices()
          .forEach((routingValues, slices) -> {
            List<LiveQuery> members = template.withRoutingValues(routingValues);
            slicesLeft -= slices.size();
            if (template.plan() instanceof Plan.Full || slicesLeft < 0) {
              members.forEach(queries::scheduleFullEvaluation);
            } else {
              publishSlices(evaluator, slices, members);
            }
          });
    } catch (SqliteException failure) {
      rethrowIfFatal(failure);
      // Only the queries that caused the error will fail again.
      template.all().forEach(queries::scheduleFullEvaluation);
    }
    template.addCost(System.nanoTime() - started);
  }

  private void publishSlices(
      IncrementalEvaluator evaluator,
      List<IncrementalEvaluator.Slice> slices,
      List<LiveQuery> members) {
    try {
      List<Difference> differences = evaluator.differences(slices, budget);
      members.forEach(query -> queries.publish(query, differences));
    } catch (IncrementalEvaluator.BudgetExceededException _) {
      members.forEach(queries::scheduleFullEvaluation);
    } catch (SqliteException | RowValues.UnsendableRowException failure) {
      rethrowIfFatal(failure);
      members.forEach(query -> queries.end(query, String.valueOf(failure.getMessage())));
    }
  }

  private static void rethrowIfFatal(RuntimeException failure) {
    if (failure instanceof SqliteException sqliteFailure && sqliteFailure.isFatal()) {
      throw failure;
    }
  }

  /// Advances a result from the snapshot it was evaluated on to the newest one.
  private void catchUp(QueryLifecycle.CatchUp entry) {
    LiveQuery query = entry.query();
    TouchedRows writtenDuringRun = entry.writtenDuringRun();
    QueryTemplate template = Objects.requireNonNull(query.template());
    var tables = template.plan().tableProbes().keySet();
    if (query.isStale()
        || writtenDuringRun.overflowedTables().stream().anyMatch(tables::contains)) {
      queries.rescheduleFullEvaluation(query);
      return;
    }
    var evaluator =
        new IncrementalEvaluator(
            store.statements(),
            template.plan(),
            entry.snapshot(),
            snapshots.after(),
            Set.of(query.routingValues()));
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
      queries.rescheduleFullEvaluation(query);
      return;
    } catch (SqliteException | RowValues.UnsendableRowException failure) {
      if (!live.isClosing()) {
        rethrowIfFatal(failure);
        queries.end(query, String.valueOf(failure.getMessage()));
      }
      return;
    }
    queries.finishCatchUp(query, differences);
  }
}
