package dev.verdigris.verify;

import dev.verdigris.crdt.Stamp;
import dev.verdigris.model.Timestamp;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One replica's state of a row, with the evidence needed to judge it.
///
/// @param earlier the replica's versions at a time before any of the compared copies was read
/// @param current its versions when this copy was read
/// @param initialCausalLength see [VerifyResponse.Rows#initialCausalLength]
/// @param droppedColumns see [VerifyResponse.Rows#droppedColumns]
/// @param deletionBacklog see [VerifyResponse.Rows#deletionBacklog]
record RowCopy(
    RowState row,
    MergedVersions earlier,
    MergedVersions current,
    long initialCausalLength,
    List<String> droppedColumns,
    long deletionBacklog) {

  /// Returns whether the replica must show a write unless some copy shows a greater one.
  ///
  /// Having merged the version is not enough. A sender omits the writes that it has overwritten, so
  /// the replica may be waiting for the overwriting version. But that version existed before the
  /// earlier time, so it shows in the copy of the replica that has it.
  boolean claims(Stamp stamp) {
    return earlier.contains(stamp) && current.contains(stamp);
  }

  /// Returns whether this copy's write `own` was made after the other copy's write `theirs`. It is
  /// false if that is unknown.
  boolean wroteLater(Stamp own, RowCopy other, Stamp theirs) {
    if (own.site().equals(theirs.site())) {
      return own.version().isAfter(theirs.version());
    }
    Timestamp ownTime = timeOf(own);
    Timestamp theirTime = other.timeOf(theirs);
    return ownTime != null && theirTime != null && ownTime.isAfter(theirTime);
  }

  private @Nullable Timestamp timeOf(Stamp stamp) {
    return row.positions().stream()
        .filter(position -> position.stamp().equals(stamp))
        .map(LogPosition::timestamp)
        .findFirst()
        .orElse(null);
  }

  /// Returns this copy as if its clock were unreadable.
  RowCopy withoutClock() {
    var damaged = new RowState(row.key(), 0, null, Collections.emptySortedMap(), true, List.of());
    return new RowCopy(
        damaged, earlier, current, initialCausalLength, droppedColumns, deletionBacklog);
  }

  boolean claimsAll(RowState other) {
    return other.stamps().stream().allMatch(this::claims);
  }

  boolean claimsAny(RowState other) {
    return other.stamps().stream().anyMatch(this::claims);
  }

  /// Returns whether this replica has applied every deletion that the other one had.
  boolean hasDeletionsOf(RowCopy other) {
    return current.containsAll(other.earlier) && deletionBacklog == other.deletionBacklog;
  }
}
