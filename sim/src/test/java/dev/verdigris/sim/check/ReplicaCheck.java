package dev.verdigris.sim.check;

import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.model.SqlValue;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Checks that a node's version vector and its rows agree.
///
/// The model has seen every committed transaction, so it knows which one wrote each surviving
/// value. A node that has applied that transaction must show the value, and a node that shows a row
/// must have at least one complete transaction that wrote it. Overwritten values may be absent,
/// because a peer may have reported their version as cleared.
public final class ReplicaCheck {
  private ReplicaCheck() {}

  /// Checks the invariants that hold at all times.
  ///
  /// @throws dev.verdigris.model.InvariantViolationError if one is violated
  public static void checkAlways(ReplicaState node, ModelReplica model) {
    for (Map.Entry<RowKey, ModelReplica.Row> entry : model.rows().entrySet()) {
      if (node.isDeterminedByVersions(entry.getValue())) {
        checkClaimed(node, entry.getKey(), entry.getValue());
      }
    }
    for (RowKey key : node.rows().keySet()) {
      ModelReplica.@Nullable Row row = model.rows().get(key);
      if (row == null) {
        throw new InvariantViolationError(
            node.node() + " shows a row that was never written: " + key);
      }
      LazyAssert.check(
          !node.isDeterminedByVersions(row) || row.writers().stream().anyMatch(node::hasApplied),
          () ->
              node.node()
                  + " shows "
                  + key
                  + " but has applied none of the versions that wrote it: "
                  + row.writers());
    }
  }

  private static void checkClaimed(ReplicaState node, RowKey key, ModelReplica.Row row) {
    @Nullable SortedMap<String, SqlValue> shown = node.rows().get(key);
    if (!row.isAlive() || row.cells().isEmpty()) {
      LazyAssert.check(
          !node.hasApplied(row.causalLengthOrigin()) || (shown != null) == row.isAlive(),
          () ->
              node.node()
                  + " has applied "
                  + row.causalLengthOrigin()
                  + " but "
                  + (shown == null ? "is missing " : "still shows ")
                  + key
                  + ": "
                  + row);
    }
    row.cells()
        .forEach((column, cell) -> {
          if (node.hasApplied(cell.origin())) {
            LazyAssert.check(
                shown != null && sameValue(cell.value(), shown.get(column)),
                () ->
                    node.node()
                        + " has applied "
                        + cell.origin()
                        + " but shows "
                        + key
                        + " "
                        + column
                        + " as "
                        + (shown == null ? "absent" : shown.get(column))
                        + " instead of "
                        + cell.value()
                        + ": "
                        + row);
          }
        });
  }

  /// Checks the invariants that hold after convergence.
  ///
  /// @throws dev.verdigris.model.InvariantViolationError if one is violated
  public static void checkConverged(ReplicaState node, ModelReplica model) {
    checkAlways(node, model);
    model
        .rows()
        .forEach((key, row) -> {
          @Nullable SortedMap<String, SqlValue> shown = node.rows().get(key);
          LazyAssert.check(
              (shown != null) == row.isAlive(),
              () ->
                  node.node()
                      + " after convergence "
                      + (shown == null ? "is missing " : "still shows ")
                      + key
                      + ": "
                      + row);
          row.cells()
              .forEach((column, cell) ->
                  LazyAssert.check(
                      shown != null && sameValue(cell.value(), shown.get(column)),
                      () ->
                          node.node()
                              + " after convergence shows "
                              + key
                              + " "
                              + column
                              + " as "
                              + (shown == null ? "absent" : shown.get(column))
                              + ": "
                              + row));
        });
  }

  private static boolean sameValue(SqlValue expected, @Nullable SqlValue shown) {
    return shown != null && SqlValue.MERGE_ORDER.compare(expected, shown) == 0;
  }
}
