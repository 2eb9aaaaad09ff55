package dev.verdigris.live;

import dev.verdigris.json.JsonBytes;
import dev.verdigris.live.plan.KeyRange;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.RowValues;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.TouchedKeys;
import dev.verdigris.store.WriteSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The evaluation of one small transaction on the thread that committed it. That thread blocks
/// other writers and may be an event loop, so each factor of the work has a limit. Evaluating
/// changes no state: if a limit is exceeded, the live thread starts again from the same snapshot.
final class InlineEvaluation {
  /// The limit on written rows.
  static final int ROWS_MAX = 8;

  /// The limit on the templates that read a written table, whose key ranges must be checked.
  static final int TEMPLATES_PER_TABLE_MAX = 256;

  /// The limit on affected templates.
  static final int TEMPLATES_MAX = 4;

  /// The limit on affected queries and table streams plus their subscribers.
  static final int FAN_OUT_MAX = 32;

  /// The limit on one value, and on the JSON of all rows that are read.
  static final int BYTES_MAX = 16 << 10;

  /// The differences in the result of one query.
  record QueryChanges(LiveQuery query, List<Difference> differences) {}

  /// The events of one table.
  record TableEvents(TableUpdates table, byte[] lines) {}

  private final TouchedRows touched;
  private final List<QueryTemplate> templates = new ArrayList<>(1);
  private final List<TableUpdates> tables = new ArrayList<>();
  private final List<QueryChanges> queryChanges = new ArrayList<>(1);
  private final List<TableEvents> tableEvents = new ArrayList<>();
  private int fanOut;

  private InlineEvaluation(TouchedRows touched) {
    this.touched = touched;
  }

  /// Returns null if the transaction is too large or affects a query with unbounded work.
  static @Nullable InlineEvaluation of(
      WriteSet writeSet, TemplateIndex index, Map<String, TableUpdates> updates) {
    if (!isSmall(writeSet)) {
      return null;
    }
    var touched = new TouchedRows();
    touched.add(writeSet);
    var evaluation = new InlineEvaluation(touched);
    for (String table : touched.tables()) {
      if (index.countReading(table) > TEMPLATES_PER_TABLE_MAX) {
        return null;
      }
      for (QueryTemplate template :
          index.affectedBy(table, KeyRange.enclosing(touched.keys(table)))) {
        if (!evaluation.templates.contains(template)) {
          evaluation.templates.add(template);
        }
        if (!template.isBounded() || evaluation.templates.size() > TEMPLATES_MAX) {
          return null;
        }
      }
      TableUpdates tableUpdates = updates.get(table);
      if (tableUpdates != null) {
        evaluation.tables.add(tableUpdates);
      }
    }
    return evaluation;
  }

  private static boolean isSmall(WriteSet writeSet) {
    int rows = 0;
    for (TouchedKeys keys : writeSet.byTable().values()) {
      if (keys.isAll()) {
        return false;
      }
      rows += keys.count();
    }
    return rows <= ROWS_MAX && !writeSet.changesSchema() && !writeSet.isRolledBack();
  }

  /// Computes [#queryChanges] and [#tableEvents].
  ///
  /// @return false if a limit was exceeded or a query failed
  boolean evaluate(Snapshot before, Snapshot after) {
    if (templates.isEmpty() && tables.isEmpty()) {
      return true;
    }
    before.restrict(BYTES_MAX);
    after.restrict(BYTES_MAX);
    try {
      var budget = new IncrementalEvaluator.MemoryBudget(BYTES_MAX);
      for (QueryTemplate template : templates) {
        if (!evaluate(template, before, after, budget)) {
          return false;
        }
      }
      for (TableUpdates table : tables) {
        if (!addFanOut(table.channel())) {
          return false;
        }
        byte[] lines = table.lines(after, touched.keys(table.table()), new JsonBytes());
        if (lines != null) {
          tableEvents.add(new TableEvents(table, lines));
        }
      }
      return true;
    } catch (SqliteException
        | RowValues.UnsendableRowException
        | IncrementalEvaluator.BudgetExceededException _) {
      return false;
    } finally {
      before.removeRestriction();
      after.removeRestriction();
    }
  }

  private boolean evaluate(
      QueryTemplate template,
      Snapshot before,
      Snapshot after,
      IncrementalEvaluator.MemoryBudget budget) {
    long started = System.nanoTime();
    var evaluator =
        new IncrementalEvaluator(null, template.plan(), before, after, template.routingValues());
    for (String table : touched.tables()) {
      evaluator.addTouched(table, touched.keys(table));
    }
    for (Map.Entry<List<SqlValue>, List<IncrementalEvaluator.Slice>> affected :
        evaluator.affectedSlices().entrySet()) {
      List<Difference> differences = evaluator.differences(affected.getValue(), budget);
      for (LiveQuery query : template.withRoutingValues(affected.getKey())) {
        if (!addFanOut(query.channel())) {
          return false;
        }
        queryChanges.add(new QueryChanges(query, differences));
      }
    }
    template.addCost(System.nanoTime() - started);
    return true;
  }

  private boolean addFanOut(EventChannel channel) {
    fanOut += 1 + channel.subscriberCount();
    return fanOut <= FAN_OUT_MAX;
  }

  List<QueryChanges> queryChanges() {
    return queryChanges;
  }

  List<TableEvents> tableEvents() {
    return tableEvents;
  }
}
