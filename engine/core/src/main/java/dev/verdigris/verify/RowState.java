package dev.verdigris.verify;

import dev.verdigris.crdt.Stamp;
import dev.verdigris.model.PackedKey;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Everything that one replica stores about one primary key.
///
/// @param causalLength odd if the clock marks the row as live, even for a tombstone, and 0 if the
///     key has no readable clock
/// @param sentinel the writer of the insertion or deletion, if it is recorded
/// @param cells the cells that have a clock, by the column name that changes carry
/// @param isDamaged whether the table contradicts the clock: it lacks a row that is marked as live,
///     has one that is not, or shows a wrong placeholder. The values of such a row mean nothing
/// @param positions the row's place in the versions that wrote it, as far as requested and known
public record RowState(
    PackedKey key,
    long causalLength,
    @Nullable Stamp sentinel,
    SortedMap<String, CellState> cells,
    boolean isDamaged,
    List<LogPosition> positions) {
  public RowState {
    cells = Collections.unmodifiableSortedMap(new TreeMap<>(cells));
    positions = List.copyOf(positions);
  }

  /// Returns the state of a key that has neither a row nor a clock.
  public static RowState absent(PackedKey key) {
    return new RowState(key, 0, null, Collections.emptySortedMap(), false, List.of());
  }

  public boolean isAlive() {
    return causalLength % 2 != 0;
  }

  /// Returns the versions that wrote the sentinel and the cells.
  public SortedSet<Stamp> stamps() {
    var stamps = new TreeSet<Stamp>();
    if (sentinel != null) {
      stamps.add(sentinel);
    }
    cells.values().forEach(cell -> stamps.add(cell.stamp()));
    return stamps;
  }

  public RowState withPositions(List<LogPosition> known) {
    return new RowState(key, causalLength, sentinel, cells, isDamaged, known);
  }

  /// Returns a hash that changes with every write that changes the row's content or causal length.
  public long fingerprint() {
    long sum = isDamaged ? RowHash.DAMAGED : 0;
    for (Map.Entry<String, CellState> cell : cells.entrySet()) {
      CellState state = cell.getValue();
      sum += RowHash.ofCell(RowHash.ofName(cell.getKey()), state.columnVersion(), state.value());
    }
    return RowHash.ofRow(0, causalLength, sum);
  }
}
