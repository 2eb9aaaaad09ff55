package dev.verdigris.live.plan;

import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// A reference implementation of the steps in [Plan], run on the databases before and after a
/// transaction.
final class PlanRun {
  private final Plan plan;
  private final List<SqlValue> routingValues;
  private final Connection before;
  private final Connection after;

  PlanRun(BoundPlan planned, Connection before, Connection after) {
    this.plan = planned.plan();
    this.routingValues = planned.routingValues();
    this.before = before;
    this.after = after;
  }

  /// Returns the change in the number of occurrences of each result row, which is negative for
  /// removed rows.
  ///
  /// @param touched the written keys by table
  Map<List<SqlValue>, Integer> difference(Map<String, Set<List<SqlValue>>> touched) {
    var keys = new ArrayList<Set<List<SqlValue>>>();
    plan.partitions().forEach(_ -> keys.add(new HashSet<>()));
    plan.tableProbes()
        .forEach((table, probes) ->
            touched
                .getOrDefault(table, Set.of())
                .forEach(key -> probes.forEach(probe -> runProbe(probe, key, keys))));
    Map<List<SqlValue>, List<SqlValue>> old = new HashMap<>();
    Map<List<SqlValue>, List<SqlValue>> current = new HashMap<>();
    var difference = new HashMap<List<SqlValue>, Integer>();
    for (int i = 0; i < keys.size(); i++) {
      ResultPartition partition = plan.partitions().get(i);
      for (List<SqlValue> key : keys.get(i)) {
        partition.onward().forEach(probe -> runProbe(probe, key, keys));
        RowQuery rows = partition.rows();
        if (rows == null || !key.subList(0, routingValues.size()).equals(routingValues)) {
          continue;
        }
        if (plan instanceof Plan.Full) {
          rows(before, rows, key).forEach(row -> difference.merge(row, -1, Integer::sum));
          rows(after, rows, key).forEach(row -> difference.merge(row, 1, Integer::sum));
        } else {
          rows(before, rows, key).forEach(row -> old.put(identity(row, rows), row));
          rows(after, rows, key).forEach(row -> current.put(identity(row, rows), row));
        }
      }
    }
    old.values().forEach(row -> difference.merge(row, -1, Integer::sum));
    current.values().forEach(row -> difference.merge(row, 1, Integer::sum));
    difference.values().removeIf(count -> count == 0);
    return difference;
  }

  private void runProbe(Probe probe, List<SqlValue> key, List<Set<List<SqlValue>>> keys) {
    switch (probe) {
      case Probe.SameKey(int partition, var range) -> {
        if (range.mayContain(key)) {
          keys.get(partition).add(key);
        }
      }
      case Probe.Always(int partition) -> keys.get(partition).add(List.of());
      case Probe.Lookup(String sql, int partition, _) -> {
        int columns = plan.partitions().get(partition).keyColumns();
        for (Connection snapshot : List.of(before, after)) {
          for (List<SqlValue> row : select(snapshot, sql, key)) {
            keys.get(partition).add(row.subList(0, columns));
          }
        }
      }
    }
  }

  private static List<SqlValue> identity(List<SqlValue> row, RowQuery rows) {
    return rows.identityColumns() == 0 ? row : row.subList(0, rows.identityColumns());
  }

  /// Returns the full result in a snapshot, including the row identities.
  List<List<SqlValue>> all(Connection snapshot) {
    return rows(snapshot, plan.all(), routingValues);
  }

  private static List<List<SqlValue>> rows(
      Connection snapshot, RowQuery rows, List<SqlValue> parameters) {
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
