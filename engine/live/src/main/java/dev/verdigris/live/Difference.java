package dev.verdigris.live;

import org.jspecify.annotations.Nullable;

/// How one row of a result differs from before.
///
/// @param row the id it was given when it came in; 0 if it has none or has to be looked up
/// @param key see [ResultRow#key]
/// @param before the cells it had; null if it was not there, or they have to be looked up by `row`
/// @param after the cells it has; null if it is gone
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

  /// Whether the row was there before.
  boolean wasThere() {
    return row != 0 || before != null;
  }
}
