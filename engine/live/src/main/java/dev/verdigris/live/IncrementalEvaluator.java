package dev.verdigris.live;

import dev.verdigris.json.JsonBytes;
import dev.verdigris.live.plan.Plan;
import dev.verdigris.live.plan.Probe;
import dev.verdigris.live.plan.ResultPartition;
import dev.verdigris.live.plan.RowQuery;
import dev.verdigris.model.SqlValue;
import dev.verdigris.store.StatementRegistry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Computes how written rows changed the results of one [Plan], following the steps documented
/// there.
final class IncrementalEvaluator {
  private final @Nullable StatementRegistry statements;
  private final Plan plan;
  private final Snapshot before;
  private final Snapshot after;
  private final Set<List<SqlValue>> subscribed;
  private final List<Set<List<SqlValue>>> keys;

  /// @param statements limits the statements; null if the snapshots are [restricted][Snapshot#restrict]
  /// @param subscribed the routing values of the live queries
  IncrementalEvaluator(
      @Nullable StatementRegistry statements,
      Plan plan,
      Snapshot before,
      Snapshot after,
      Set<List<SqlValue>> subscribed) {
    this.statements = statements;
    this.plan = plan;
    this.before = before;
    this.after = after;
    this.subscribed = subscribed;
    this.keys = new ArrayList<>(plan.partitions().size());
    for (int i = 0; i < plan.partitions().size(); i++) {
      keys.add(new LinkedHashSet<>());
    }
  }

  /// Runs the probes of a table for its written rows.
  void addTouched(String table, Collection<List<SqlValue>> rows) {
    for (Probe probe : plan.tableProbes().getOrDefault(table, List.of())) {
      runProbe(probe, rows);
    }
  }

  /// A slice of a result that may have changed: the rows of one partition with one key.
  record Slice(RowQuery rows, List<SqlValue> key) {}

  /// Returns the slices that may have changed, grouped by the routing values of the affected
  /// queries. Call it after all written rows have been added.
  Map<List<SqlValue>, List<Slice>> affectedSlices() {
    var affected = new LinkedHashMap<List<SqlValue>, List<Slice>>();
    for (int i = 0; i < keys.size(); i++) {
      ResultPartition partition = plan.partitions().get(i);
      Set<List<SqlValue>> found = keys.get(i);
      if (!found.isEmpty()) {
        partition.onward().forEach(probe -> runProbe(probe, found));
      }
      RowQuery rows = partition.rows();
      if (rows != null) {
        for (List<SqlValue> key : found) {
          List<SqlValue> routingValues = routingValues(key);
          if (subscribed.contains(routingValues)) {
            affected
                .computeIfAbsent(routingValues, _ -> new ArrayList<>())
                .add(new Slice(rows, key));
          }
        }
      }
    }
    return affected;
  }

  private void runProbe(Probe probe, Collection<List<SqlValue>> from) {
    Set<List<SqlValue>> found = keys.get(probe.partition());
    switch (probe) {
      case Probe.SameKey(_, var range) -> {
        for (List<SqlValue> key : from) {
          if (range.mayContain(key)) {
            found.add(key);
          }
        }
      }
      case Probe.Always _ -> found.add(List.of());
      case Probe.Lookup(var sql, _, boolean keepsKey) -> {
        ResultPartition target = plan.partitions().get(probe.partition());
        for (List<SqlValue> key : from) {
          if (keepsKey && subscribed.size() == 1) {
            addIfNotEmpty(target, key, found);
          } else {
            lookUp(before, sql, key, target, found);
            lookUp(after, sql, key, target, found);
          }
        }
      }
    }
  }

  /// With only one list of routing values, one row shows that the slice is affected. A lookup would
  /// read all rows that join with the key, such as all machines of a host.
  private void addIfNotEmpty(
      ResultPartition target, List<SqlValue> key, Set<List<SqlValue>> found) {
    String sql = Objects.requireNonNull(target.rows()).sql();
    var routedKey = new ArrayList<>(subscribed.iterator().next());
    routedKey.addAll(key);
    if (before.hasRow(statements, sql, routedKey) || after.hasRow(statements, sql, routedKey)) {
      found.add(routedKey);
    }
  }

  /// One row can join with very many, so keys that no query needs are dropped at once.
  private void lookUp(
      Snapshot snapshot,
      String sql,
      List<SqlValue> key,
      ResultPartition target,
      Set<List<SqlValue>> found) {
    boolean isLast = target.rows() != null && target.onward().isEmpty();
    snapshot.read(
        statements,
        sql,
        key,
        row -> {
          if (!isLast || subscribed.contains(Snapshot.values(row, plan.routingValueCount()))) {
            found.add(Snapshot.values(row, target.keyColumns()));
          }
        });
  }

  private List<SqlValue> routingValues(List<SqlValue> key) {
    return key.size() == plan.routingValueCount()
        ? key
        : List.copyOf(key.subList(0, plan.routingValueCount()));
  }

  /// Thrown when the rows of the slices exceed the memory budget.
  static final class BudgetExceededException extends RuntimeException {
    private static final long serialVersionUID = 1;

    BudgetExceededException() {
      super("too many rows changed for incremental evaluation", null, false, false);
    }
  }

  /// Computes the changes in the given slices.
  ///
  /// @throws BudgetExceededException if their old and new rows exceed the budget
  List<Difference> differences(List<Slice> slices, MemoryBudget budget) {
    var json = new JsonBytes();
    var old = new LinkedHashMap<ResultRow.Bytes, ResultRow>();
    var current = new LinkedHashMap<ResultRow.Bytes, ResultRow>();
    for (Slice slice : slices) {
      read(before, slice, json, old, budget);
      read(after, slice, json, current, budget);
    }
    return differences(old, current);
  }

  /// Limits the memory of the rows that are read.
  static final class MemoryBudget {
    /// The charge for a row besides its cells, so that the objects of many tiny rows count too.
    private static final int ROW_BYTES = 40;

    private long bytesLeft;

    MemoryBudget(long bytes) {
      this.bytesLeft = bytes;
    }

    private void charge(ResultRow row) {
      bytesLeft -= ROW_BYTES + row.cells().length;
      if (bytesLeft < 0) {
        throw new BudgetExceededException();
      }
    }
  }

  private void read(
      Snapshot snapshot,
      Slice slice,
      JsonBytes json,
      Map<ResultRow.Bytes, ResultRow> into,
      MemoryBudget budget) {
    snapshot.read(
        statements,
        slice.rows().sql(),
        slice.key(),
        found -> {
          ResultRow row = ResultRow.read(slice.rows(), found, json, 0);
          budget.charge(row);
          into.put(row.identity(), row);
        });
  }

  private static List<Difference> differences(
      Map<ResultRow.Bytes, ResultRow> old, Map<ResultRow.Bytes, ResultRow> current) {
    var differences = new ArrayList<Difference>();
    current.forEach((identity, row) -> {
      ResultRow previous = old.remove(identity);
      if (previous == null) {
        differences.add(new Difference(0, row.key(), null, row.cells()));
      } else if (!Arrays.equals(previous.cells(), row.cells())) {
        differences.add(new Difference(0, row.key(), previous.cells(), row.cells()));
      }
    });
    old.values().forEach(row -> differences.add(new Difference(0, row.key(), row.cells(), null)));
    return differences;
  }
}
