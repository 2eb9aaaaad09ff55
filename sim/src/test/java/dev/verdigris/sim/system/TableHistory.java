package dev.verdigris.sim.system;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The acknowledged writes to one table, and the judge of rows that a node shows for it.
///
/// It does not know the merge rule. It only knows which writes a client has *replaced*: those whose value
/// it had read, and those that its node was known to have. Any other write to the same cell is concurrent,
/// and may win. So a cell is wrong if it shows a value that a surviving write has replaced, or that no client
/// has written. A deletion writes NULL to all cells of its row.
final class TableHistory {
  /// @param isInsert whether the writer's node lacked the row
  /// @param replaced the IDs of the writes to this cell that this one has replaced, directly or not
  record CellWrite(
      Write write,
      String key,
      String column,
      @Nullable String value,
      boolean isInsert,
      BitSet replaced) {}

  final String name;
  private final List<String> columns;
  private final SortedMap<String, Map<String, List<CellWrite>>> cellsByKey = new TreeMap<>();

  /// The writes that have deleted a row and inserted it again, by its key.
  private final Map<String, Set<Write>> reinsertions = new TreeMap<>();

  /// @param columns all that the table has at any time
  TableHistory(String name, List<String> columns) {
    this.name = name;
    this.columns = columns;
  }

  /// Records a transaction by the rows that its client has read before and after it.
  ///
  /// @param rewritten the keys of rows that it has written whole, even if their values are the same
  void record(Write write, Rows before, Rows after, Collection<String> rewritten) {
    var keys = new TreeSet<>(before.byKey().keySet());
    keys.addAll(after.byKey().keySet());
    for (String key : keys) {
      boolean isInsert = !before.byKey().containsKey(key);
      boolean isWhole = isInsert || !after.byKey().containsKey(key) || rewritten.contains(key);
      for (String column : columns) {
        String old = before.row(key).get(column);
        String value = after.row(key).get(column);
        if (isWhole || !Objects.equals(old, value)) {
          List<CellWrite> writes = writesTo(key, column);
          writes.add(
              new CellWrite(write, key, column, value, isInsert, replacedBy(write, old, writes)));
        }
      }
    }
  }

  /// Records a `REPLACE`, which deletes an existing row before it inserts the new one.
  void recordReplacement(Write write, Rows before, Rows after, String key) {
    record(write, before, after, List.of(key));
    if (before.byKey().containsKey(key)) {
      reinsertions.computeIfAbsent(key, _ -> new HashSet<>()).add(write);
    }
  }

  /// Records a transaction that writes all these rows again, into a copy of the table.
  void recordCopy(Write write, Rows rows) {
    record(write, rows, rows, rows.byKey().keySet());
  }

  /// Records a transaction that deletes a key, although its node lacks that key.
  void recordDeletion(Write write, String key) {
    for (String column : columns) {
      List<CellWrite> writes = writesTo(key, column);
      writes.add(new CellWrite(write, key, column, null, false, replacedBy(write, null, writes)));
    }
  }

  /// Returns whether a surviving write has inserted a row, and no client has deleted it.
  boolean mustHaveRow(String key) {
    List<CellWrite> writes =
        cellsByKey.getOrDefault(key, Map.of()).getOrDefault(columns.getFirst(), List.of());
    return writes.stream().anyMatch(each -> each.isInsert && each.write.mustSurvive())
        && writes.stream().noneMatch(each -> each.value == null);
  }

  /// Returns the later writes to a cell that have replaced this one.
  List<CellWrite> replacementsOf(CellWrite cell) {
    return writesTo(cell.key, cell.column).stream()
        .filter(each -> each.replaced.get(cell.write.id))
        .toList();
  }

  private List<CellWrite> writesTo(String key, String column) {
    return cellsByKey
        .computeIfAbsent(key, _ -> new TreeMap<>())
        .computeIfAbsent(column, _ -> new ArrayList<>());
  }

  /// A value that several clients have written does not show which of their writes the node had.
  private static BitSet replacedBy(Write write, @Nullable String old, List<CellWrite> earlier) {
    boolean isDistinct =
        old != null && earlier.stream().filter(each -> old.equals(each.value)).count() == 1;
    var replaced = new BitSet();
    for (CellWrite each : earlier) {
      if (each.write.holders.contains(write.origin.host())
          || (isDistinct && Objects.equals(old, each.value))) {
        replaced.set(each.write.id);
        replaced.or(each.replaced);
      }
    }
    return replaced;
  }

  /// Describes a cell that contradicts the history, if there is one.
  ///
  /// @param shownColumns those that the node's schema has
  /// @param required the writes that the node must have
  Optional<String> findContradiction(
      Rows shown,
      List<String> shownColumns,
      Predicate<CellWrite> required,
      DiscardedWrites discarded) {
    Set<String> keys = new TreeSet<>(cellsByKey.keySet());
    keys.addAll(shown.byKey().keySet());
    for (String key : keys) {
      for (String column : shownColumns) {
        String value = shown.row(key).get(column);
        List<CellWrite> writes =
            cellsByKey.getOrDefault(key, Map.of()).getOrDefault(column, List.of());
        if (value == null && shown.byKey().containsKey(key) && mayAwaitInsert(writes, required)) {
          continue;
        }
        String reason = contradiction(key, value, writes, required, discarded);
        if (reason != null) {
          return Optional.of(
              "%s.%s of row %s is %s, %s"
                  .formatted(
                      name,
                      column,
                      key,
                      shown.byKey().containsKey(key) ? value : "absent",
                      reason));
        }
      }
    }
    return Optional.empty();
  }

  /// An update that overtakes a `REPLACE` removes the old row, so its other cells are empty until that arrives.
  private boolean mayAwaitInsert(List<CellWrite> writes, Predicate<CellWrite> required) {
    List<CellWrite> present = writes.stream().filter(required).toList();
    return writes.stream()
        .filter(each -> reinsertions.getOrDefault(each.key, Set.of()).contains(each.write))
        .anyMatch(replacement ->
            present.stream()
                .noneMatch(each ->
                    each.write == replacement.write || each.replaced.get(replacement.write.id)));
  }

  private @Nullable String contradiction(
      String key,
      @Nullable String value,
      List<CellWrite> writes,
      Predicate<CellWrite> required,
      DiscardedWrites discarded) {
    List<CellWrite> sources =
        writes.stream().filter(each -> Objects.equals(each.value, value)).toList();
    if (value != null && sources.isEmpty()) {
      return "which no client has written";
    }
    if ((discarded.hasMissedDeletion(name, key)
            && (value == null || discarded.mayReviveAnyRow() || hasWriteBesideDeletion(key)))
        || (value == null && discarded.hasAction(name, key))
        || (value != null
            && discarded.mayHaveCollectedTombstones()
            && hasConcurrentInserts(writes))) {
      return null;
    }
    for (CellWrite each : writes.reversed()) {
      if (required.test(each)
          && sources.stream().allMatch(source -> each.replaced.get(source.write.id))) {
        return "although %s has set it to %s".formatted(each.write, each.value);
      }
    }
    return null;
  }

  /// Returns whether a row has a write that a deletion has not replaced, and that can therefore revive it.
  private boolean hasWriteBesideDeletion(String key) {
    for (List<CellWrite> writes : cellsByKey.getOrDefault(key, Map.of()).values()) {
      for (CellWrite deletion : writes) {
        if (deletion.value == null
            && !deletion.isInsert
            && writes.stream()
                .anyMatch(each -> each.value != null && !deletion.replaced.get(each.write.id))) {
          return true;
        }
      }
    }
    return false;
  }

  /// If a tombstone is collected, a concurrent insert of its key revives the row, with values of either insert.
  private static boolean hasConcurrentInserts(List<CellWrite> writes) {
    List<CellWrite> inserts = writes.stream().filter(CellWrite::isInsert).toList();
    for (int i = 1; i < inserts.size(); i++) {
      if (!inserts.get(i).replaced.get(inserts.get(i - 1).write.id)) {
        return true;
      }
    }
    return false;
  }
}
