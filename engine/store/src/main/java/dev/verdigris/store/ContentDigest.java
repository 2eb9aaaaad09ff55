package dev.verdigris.store;

import dev.verdigris.crr.check.Digests;

/// Hashes of a database's contents, which are equal for equal contents and almost never otherwise.
///
/// They depend neither on the order in which rows arrived nor on node-specific numbering.
///
/// @param rowCount the number of rows in replicated tables
/// @param rows the hash of those rows
/// @param clocks the hash of their CRDT metadata
/// @param tombstones the hash of the metadata of deleted rows; it differs between converged nodes
///     if one has garbage-collected more tombstones
public record ContentDigest(long rowCount, long rows, long clocks, long tombstones) {
  public static ContentDigest of(Digests.Sums sums) {
    return new ContentDigest(sums.rowCount(), sums.rows(), sums.clocks(), sums.tombstones());
  }

  /// Returns the hash of the rows as 16 hexadecimal digits, for display.
  @Override
  public String toString() {
    return "%016x".formatted(rows);
  }
}
