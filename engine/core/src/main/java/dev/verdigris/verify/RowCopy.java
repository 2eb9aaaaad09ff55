package dev.verdigris.verify;

import dev.verdigris.crdt.Stamp;

/// One replica's state of a row, with the evidence needed to judge it.
///
/// @param earlier the replica's versions at a time before any of the compared copies was read
/// @param current its versions when this copy was read
/// @param initialCausalLength see [VerifyResponse.Rows#initialCausalLength]
record RowCopy(
    RowState row, MergedVersions earlier, MergedVersions current, long initialCausalLength) {

  /// Returns whether the replica must show a write unless some copy shows a greater one.
  ///
  /// Having merged the version is not enough. A sender omits the writes that it has overwritten, so
  /// the replica may be waiting for the overwriting version. But that version existed before the
  /// earlier time, so it shows in the copy of the replica that has it.
  boolean claims(Stamp stamp) {
    return earlier.contains(stamp) && current.contains(stamp);
  }

  boolean claimsAll(RowState other) {
    return other.stamps().stream().allMatch(this::claims);
  }
}
