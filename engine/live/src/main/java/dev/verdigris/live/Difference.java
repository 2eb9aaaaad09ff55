package dev.verdigris.live;

import org.jspecify.annotations.Nullable;

/// A change to one row of a result.
///
/// @param row the row's ID in the result; 0 if it has none yet or must be looked up
/// @param key see [ResultRow#key]
/// @param before the old cells; null if the row is new or the cells must be looked up by `row`
/// @param after the new cells; null if the row was deleted
record Difference(long row, long key, byte @Nullable [] before, byte @Nullable [] after) {
  static Difference inserted(long key, byte[] cells) {
    return new Difference(0, key, null, cells);
  }

  static Difference updated(long row, long key, byte[] cells) {
    return new Difference(row, key, null, cells);
  }

  static Difference deleted(long row, long key) {
    return new Difference(row, key, null, null);
  }

  /// Returns whether the row was in the result before the change.
  boolean existedBefore() {
    return row != 0 || before != null;
  }
}
