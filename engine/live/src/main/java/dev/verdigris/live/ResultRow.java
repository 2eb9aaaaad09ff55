package dev.verdigris.live;

import dev.verdigris.hash.SeaHash;
import dev.verdigris.json.JsonBytes;
import dev.verdigris.json.RowValues;
import dev.verdigris.live.plan.Rows;
import dev.verdigris.sqlite.Statement;
import java.util.Arrays;

/// A row of a result, as it is compared and kept.
///
/// @param identity what tells it from others, as JSON; the cells themselves if nothing else does
/// @param cells the values that clients get, as JSON with commas between them
record ResultRow(Bytes identity, byte[] cells) {
  /// Bytes that are equal if their content is. Nobody may change them.
  record Bytes(byte[] bytes) {
    @Override
    public boolean equals(Object other) {
      return other instanceof Bytes(var theirs) && Arrays.equals(bytes, theirs);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(bytes);
    }
  }

  /// Reads the current row of a statement that was made from `rows`.
  ///
  /// @param json to be used and cleared
  static ResultRow read(Rows rows, Statement row, JsonBytes json) {
    json.clear();
    int front = rows.identityColumns();
    RowValues.append(json, row, front);
    byte[] cells = json.toByteArray();
    if (front == 0) {
      return new ResultRow(new Bytes(cells), cells);
    }
    json.clear();
    RowValues.append(json, row, 0, front);
    return new ResultRow(new Bytes(json.toByteArray()), cells);
  }

  /// What the row is found by in the results: a hash of its identity. Two rows may share it.
  long key() {
    return SeaHash.of(identity.bytes());
  }
}
