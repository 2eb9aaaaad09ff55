package dev.verdigris.verify;

import dev.verdigris.crdt.Stamp;
import dev.verdigris.model.SqlValue;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/// The value of a cell as it was written, with its clock.
public record CellState(long columnVersion, Stamp stamp, SqlValue value) {
  /// The order of [dev.verdigris.crdt.RowMerge], in which the greatest cell wins.
  static final Comparator<CellState> MERGE_ORDER =
      Comparator.comparingLong(CellState::columnVersion)
          .thenComparing(CellState::value, SqlValue.MERGE_ORDER)
          .thenComparing(CellState::stamp);

  /// Returns whether two cells show the same value and win against the same writes. Their stamps
  /// may differ.
  public boolean hasSameContent(@Nullable CellState other) {
    return other != null
        && columnVersion == other.columnVersion
        && SqlValue.MERGE_ORDER.compare(value, other.value) == 0;
  }
}
