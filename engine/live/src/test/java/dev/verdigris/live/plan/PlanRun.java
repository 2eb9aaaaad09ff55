package dev.verdigris.live.plan;

import dev.verdigris.crr.tables.SqlValues;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Follows a plan to the letter of [Plan], between a database before a transaction and one after.
final class PlanRun {
  private final Plan plan;
  private final List<SqlValue> routes;
  private final Connection before;
  private final Connection after;

  PlanRun(Planned planned, Connection before, Connection after) {
    this.plan = planned.plan();
    this.routes = planned.routes();
    this.before = before;
    this.after = after;
  }

  /// How often each row occurs more in the result after than before; less is negative.
  ///
  /// @param touched keys by table
  Map<List<SqlValue>, Integer> difference(Map<String, Set<List<SqlValue>>> touched) {
    var keys = new ArrayList<Set<List<SqlValue>>>();
    plan.parts().forEach(_ -> keys.add(new HashSet<>()));
    plan.touched()
        .forEach(
            (table, probes) ->
                touched
                    .getOrDefault(table, Set.of())
                    .forEach(key -> probes.forEach(probe -> ask(probe, key, keys))));
    Map<List<SqlValue>, List<SqlValue>> old = new HashMap<>();
    Map<List<SqlValue>, List<SqlValue>> now = new HashMap<>();
    var difference = new HashMap<List<SqlValue>, Integer>();
    for (int i = 0; i < keys.size(); i++) {
      ResultPartition part = plan.parts().get(i);
      for (List<SqlValue> key : keys.get(i)) {
        part.onward().forEach(probe -> ask(probe, key, keys));
        Rows rows = part.rows();
        if (rows == null || !key.subList(0, routes.size()).equals(routes)) {
          continue;
        }
        if (plan instanceof Plan.Whole) {
          rows(before, rows, key).forEach(row -> difference.merge(row, -1, Integer::sum));
          rows(after, rows, key).forEach(row -> difference.merge(row, 1, Integer::sum));
        } else {
          rows(before, rows, key).forEach(row -> old.put(identity(row, rows), row));
          rows(after, rows, key).forEach(row -> now.put(identity(row, rows), row));
        }
      }
    }
    old.values().forEach(row -> difference.merge(row, -1, Integer::sum));
    now.values().forEach(row -> difference.merge(row, 1, Integer::sum));
    difference.values().removeIf(count -> count == 0);
    return difference;
  }

  private void ask(Probe probe, List<SqlValue> key, List<Set<List<SqlValue>>> keys) {
    switch (probe) {
      case Probe.Same(int part, var range) -> {
        if (range.mayHold(key)) {
          keys.get(part).add(key);
        }
      }
      case Probe.Always(int part) -> keys.get(part).add(List.of());
      case Probe.Ask(String sql, int part) -> {
        int columns = plan.parts().get(part).keyColumns();
        for (Connection snapshot : List.of(before, after)) {
          for (List<SqlValue> row : select(snapshot, sql, key)) {
            keys.get(part).add(row.subList(0, columns));
          }
        }
      }
    }
  }

  private static List<SqlValue> identity(List<SqlValue> row, Rows rows) {
    return rows.identityColumns() == 0 ? row : row.subList(0, rows.identityColumns());
  }

  /// The whole result in a snapshot, with its identities.
  List<List<SqlValue>> all(Connection snapshot) {
    return rows(snapshot, plan.all(), routes);
  }

  private static List<List<SqlValue>> rows(
      Connection snapshot, Rows rows, List<SqlValue> parameters) {
    return select(snapshot, rows.sql(), parameters);
  }

  static List<List<SqlValue>> select(Connection snapshot, String sql, List<SqlValue> parameters) {
    var rows = new ArrayList<List<SqlValue>>();
    try (Statement statement = snapshot.cached(sql)) {
      for (int i = 0; i < parameters.size(); i++) {
        SqlValues.bind(statement, i + 1, parameters.get(i));
      }
      while (statement.step()) {
        var row = new ArrayList<SqlValue>();
        for (int i = 0; i < statement.columnCount(); i++) {
          row.add(SqlValues.read(statement, i));
        }
        rows.add(row);
      }
    }
    return rows;
  }
}
