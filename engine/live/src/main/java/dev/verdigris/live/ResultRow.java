package dev.verdigris.live;

import dev.verdigris.hash.SeaHash;
import dev.verdigris.json.JsonBytes;
import dev.verdigris.json.RowValues;
import dev.verdigris.live.plan.RowQuery;
import dev.verdigris.sqlite.Statement;
import java.util.Arrays;

/// A result row in the form in which it is compared and stored.
///
/// @param identity the JSON values that identify the row; the cells themselves if it has no other
///     identity
/// @param cells the values that clients receive, as comma-separated JSON
record ResultRow(Bytes identity, byte[] cells) {
  /// A byte array with value equality. The array must not be modified.
  record Bytes(byte[] bytes) {
    @Override
    public boolean equals(Object other) {
      return other instanceof Bytes(var otherBytes) && Arrays.equals(bytes, otherBytes);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(bytes);
    }
  }

  /// Reads the current row of a statement that was prepared from `rows`.
  ///
  /// @param json a scratch buffer, which is cleared
  static ResultRow read(RowQuery rows, Statement row, JsonBytes json) {
    json.clear();
    int identityColumns = rows.identityColumns();
    RowValues.append(json.markInfinities(), row, identityColumns);
    byte[] cells = json.toByteArray();
    if (identityColumns == 0) {
      return new ResultRow(new Bytes(cells), cells);
    }
    json.clear();
    RowValues.append(json.markInfinities(), row, 0, identityColumns);
    return new ResultRow(new Bytes(json.toByteArray()), cells);
  }

  /// Returns the hash of the row's identity, which is its lookup key in the stored results. Two
  /// rows may have the same key.
  long key() {
    return SeaHash.of(identity.bytes());
  }
}
