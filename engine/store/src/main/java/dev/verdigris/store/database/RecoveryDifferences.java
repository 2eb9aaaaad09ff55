package dev.verdigris.store.database;

import dev.verdigris.model.PackedKey;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.PreparedStatements;
import dev.verdigris.sqlite.Statement;
import java.util.BitSet;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// The rows that a [TableRecovery] must write. They are kept in a scratch database, so that their
/// number does not affect memory use.
final class RecoveryDifferences implements AutoCloseable {
  private final PreparedStatements sql;

  /// A row to write.
  ///
  /// @param columns the IDs of the columns that differ
  record Difference(PackedKey key, BitSet columns) {}

  RecoveryDifferences(Connection scratch) {
    scratch.exec(
        "PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF;"
            + " CREATE TABLE difference(id INTEGER PRIMARY KEY, key BLOB, columns BLOB);"
            + " CREATE TABLE done(id INTEGER PRIMARY KEY); BEGIN");
    this.sql = new PreparedStatements(scratch);
  }

  void add(PackedKey key, BitSet columns) {
    sql.get("INSERT INTO difference(key, columns) VALUES (?1, ?2)")
        .bindBlob(1, key.bytes())
        .bindBlob(2, columns.toByteArray())
        .run();
  }

  /// Offers each row that has not been written yet.
  ///
  /// @param writer returns whether it has written the row
  /// @return whether all rows have been written
  boolean writePending(boolean inReverse, Predicate<Difference> writer) {
    boolean isComplete = true;
    Statement rows =
        sql.get(
            "SELECT key, columns, id FROM difference WHERE id NOT IN done ORDER BY id"
                + (inReverse ? " DESC" : ""));
    try {
      while (rows.step()) {
        if (writer.test(read(rows))) {
          sql.get("INSERT INTO done VALUES (?1)").bindLong(1, rows.columnLong(2)).run();
        } else {
          isComplete = false;
        }
      }
    } finally {
      rows.reset();
    }
    return isComplete;
  }

  void forEach(Consumer<Difference> visitor) {
    sql.query("SELECT key, columns FROM difference").forEach(row -> visitor.accept(read(row)));
  }

  private static Difference read(Statement row) {
    return new Difference(
        new PackedKey(row.requireBlob(0)),
        BitSet.valueOf(Objects.requireNonNullElse(row.columnBlob(1), new byte[0])));
  }

  @Override
  public void close() {
    sql.close();
  }
}
