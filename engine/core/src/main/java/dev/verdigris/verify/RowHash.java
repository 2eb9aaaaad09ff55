package dev.verdigris.verify;

import static dev.verdigris.hash.SplitMix64.mix;

import dev.verdigris.hash.SeaHash;
import dev.verdigris.model.SqlValue;
import java.nio.charset.StandardCharsets;

/// The 64-bit hash of a row's content, as `docs/internals/wire.md` specifies it. It covers the key,
/// the causal length, and the name, column version and value of each cell, in any column order. It
/// detects accidents, and is not secure against a node that constructs collisions.
public final class RowHash {
  /// Stands for the cells of a row that is [damaged][RowState#isDamaged].
  public static final long DAMAGED = 1;

  private RowHash() {}

  /// Adds the next value of a primary key to the hash of the previous ones, which starts at 0.
  public static long ofKey(long previous, SqlValue value) {
    return add(previous, value);
  }

  public static long ofName(String column) {
    return SeaHash.of(column.getBytes(StandardCharsets.UTF_8));
  }

  public static long ofCell(long name, long columnVersion, SqlValue value) {
    return add(mix(name, columnVersion), value);
  }

  /// @param cells the sum of the hashes of the cells
  public static long ofRow(long key, long causalLength, long cells) {
    return mix(mix(key, causalLength), cells);
  }

  /// Returns the bucket of a key hash, from 0 to `buckets - 1`.
  public static int bucket(long key, int buckets) {
    return (int) Long.remainderUnsigned(key, buckets);
  }

  private static long add(long hash, SqlValue value) {
    return switch (value) {
      case SqlValue.Null _ -> mix(hash, 0);
      case SqlValue.Int(var number) -> mix(mix(hash, 1), number);
      // The merge treats -0.0 and 0.0 as equal, and adding 0.0 turns both into 0.0.
      case SqlValue.Real(var real) -> mix(mix(hash, 2), Double.doubleToLongBits(real + 0.0));
      case SqlValue.Text(var utf8) -> mix(mix(hash, 3), SeaHash.of(utf8));
      case SqlValue.Blob(var bytes) -> mix(mix(hash, 4), SeaHash.of(bytes));
    };
  }
}
