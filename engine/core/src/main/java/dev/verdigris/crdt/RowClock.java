package dev.verdigris.crdt;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An immutable copy of a row's CRDT metadata, used when a row is imported unchanged. Merging uses
/// the mutable [RowMerge] instead.
///
/// The causal length counts insertions and deletions: it is odd if the row exists, even if it is
/// deleted, and 0 if it is unknown. A row at its initial causal length needs no sentinel, because
/// its cells prove that it exists.
///
/// @param causalLength at least 0
/// @param sentinel the transaction that wrote the sentinel for this causal length; null if the row
///     needs none or only cells have arrived so far
/// @param cells one entry per column, null if the column was not written at this causal length; all
///     null unless the row exists
public record RowClock(long causalLength, @Nullable Stamp sentinel, List<@Nullable Cell> cells) {
  public RowClock {
    cells = Collections.unmodifiableList(Arrays.asList(cells.toArray(new Cell[0])));
  }
}
