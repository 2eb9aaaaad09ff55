package dev.verdigris.deletion;

import dev.verdigris.crdt.Stamp;
import dev.verdigris.verify.RowState;
import java.util.SortedSet;
import java.util.function.Predicate;

/// Why a peer has neither a row nor its tombstone.
public enum AbsentRow {
  /// The peer has applied a write that the row still shows, so something has superseded that write.
  DELETED,

  /// The row's insert has not reached the peer.
  NEW,

  /// Updates that the peer lacks have overwritten the whole insert. Nothing shows whether the peer had
  /// the row.
  UNDECIDED;

  /// @param applied the peer's versions when it lacked the row
  /// @param isContested whether a version may denote more than one transaction, and so proves nothing
  public static AbsentRow judge(
      RowState row, Predicate<Stamp> applied, Predicate<Stamp> isContested) {
    SortedSet<Stamp> stamps = row.stamps();
    if (stamps.stream().anyMatch(applied.and(isContested.negate()))) {
      return DELETED;
    }
    return showsInsert(row) && stamps.stream().noneMatch(isContested) ? NEW : UNDECIDED;
  }

  /// Returns whether a row has something that only an insert writes.
  public static boolean showsInsert(RowState row) {
    return row.sentinel() != null
        || row.cells().values().stream().anyMatch(cell -> cell.columnVersion() == 1);
  }
}
