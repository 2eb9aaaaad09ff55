package dev.verdigris.live;

import dev.verdigris.hash.SeaHash;
import dev.verdigris.json.JsonBytes;
import dev.verdigris.live.plan.RowOrder;
import dev.verdigris.live.plan.RowQuery;
import dev.verdigris.sqlite.RowValues;
import dev.verdigris.sqlite.Statement;
import java.util.Arrays;

/// A result row in the form in which it is compared and stored.
///
/// @param identity the JSON values that identify the row; the cells themselves if it has no other
///     identity
/// @param cells the values that clients receive, as comma-separated JSON, followed by the [sort key][SortKeys] if the result is ordered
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
  /// @param position the number of earlier rows in a full evaluation
  static ResultRow read(RowQuery rows, Statement row, JsonBytes json, long position) {
    json.clear();
    int identityColumns = rows.identityColumns();
    int hidden = rows.order() instanceof RowOrder.ByValues order ? order.hiddenColumns() : 0;
    RowValues.append(json.markInfinities(), row, identityColumns, row.columnCount() - hidden);
    int length = json.length();
    SortKeys.append(json, rows.order(), row, identityColumns, position);
    byte[] cells = json.toByteArray();
    if (identityColumns == 0) {
      byte[] identity = length == cells.length ? cells : Arrays.copyOf(cells, length);
      return new ResultRow(new Bytes(identity), cells);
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
