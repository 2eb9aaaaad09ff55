package dev.verdigris.store;

import dev.verdigris.crr.check.Digests;

/// What a database holds, in two numbers that are equal for equal content and hardly ever for
/// other.
///
/// Does not depend on the order in which rows came, nor on numbers that differ between nodes.
///
/// @param rowCount rows in replicated tables
/// @param rows of the rows of all replicated tables
/// @param clocks of what is known of who wrote them
/// @param tombstones of what is known of who deleted others; differs between nodes that agree, if
///     one has forgotten more than the other
public record ContentDigest(long rowCount, long rows, long clocks, long tombstones) {
  static ContentDigest of(Digests.Sums sums) {
    return new ContentDigest(sums.rowCount(), sums.rows(), sums.clocks(), sums.tombstones());
  }

  /// The digest of the rows, as it is shown to people: 16 hexadecimal digits.
  @Override
  public String toString() {
    return "%016x".formatted(rows);
  }
}
