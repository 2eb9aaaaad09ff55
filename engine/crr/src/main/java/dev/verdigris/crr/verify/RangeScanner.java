package dev.verdigris.crr.verify;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.PackedCells;
import dev.verdigris.crr.tables.RangeSql;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.verify.KeyRange;
import dev.verdigris.verify.RowHash;
import dev.verdigris.verify.VerifyRequest;
import java.util.Arrays;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Hashes the rows in a key range of one table, within the current transaction.
final class RangeScanner {
  private final EngineSql sql;
  private final ReplicatedTable table;
  private final RangeSql rangeSql;
  private final StoredClock stored;
  private final long[] columnNames;
  private final SqlValue[] key;
  private final long tombstonesAbove;
  private long bytes;

  /// Receives a row that is live or damaged, or a tombstone.
  @FunctionalInterface
  interface Visitor {
    /// @param key valid only during the call
    void visit(long keyHash, long rowHash, boolean isTombstone, Supplier<PackedKey> key);
  }

  /// @param tombstonesAbove the tombstones up to this causal length are skipped
  RangeScanner(EngineSql sql, ReplicatedTable table, long tombstonesAbove) {
    this.tombstonesAbove = tombstonesAbove;
    this.sql = sql;
    this.table = table;
    stored = new StoredClock(new ShownValues(sql, table));
    rangeSql = new RangeSql(table);
    columnNames =
        IntStream.range(0, table.columns().size())
            .mapToLong(column -> RowHash.ofName(table.columnIdentity(column)))
            .toArray();
    key = new SqlValue[table.keys().size()];
  }

  /// Visits the rows of a range, or of its first part if it has too many clocks or bytes.
  ///
  /// @return the last key of that part, or null if the whole range was visited
  @Nullable PackedKey scan(KeyRange range, int clocksMax, Visitor visitor) {
    Supplier<PackedKey> packed = () -> PackedKey.pack(Arrays.asList(key));
    Statement rows =
        bind(rangeSql.selectRange(range.after() != null, range.until() != null), range);
    PackedKey stoppedAt = null;
    long rowsWithClock = 0;
    bytes = 0;
    try {
      for (int clocks = 0; rows.step(); clocks++) {
        if (clocks == clocksMax || bytes >= (long) clocksMax * VerifyRequest.SCAN_BYTES_PER_ROW) {
          stoppedAt = packed.get();
          break;
        }
        long keyHash = readKey(rows);
        stored.read(table, rows);
        rowsWithClock += stored.hasRow() ? 1 : 0;
        if (stored.isDamaged()) {
          visitor.visit(
              keyHash,
              RowHash.ofRow(keyHash, stored.causalLength(), RowHash.DAMAGED),
              false,
              packed);
        } else if (stored.isAlive()) {
          visitor.visit(
              keyHash,
              RowHash.ofRow(keyHash, stored.causalLength(), hashCells(rows)),
              false,
              packed);
        } else if (stored.causalLength() > tombstonesAbove) {
          visitor.visit(keyHash, RowHash.ofRow(keyHash, stored.causalLength(), 0), true, packed);
        }
      }
    } finally {
      rows.reset();
    }
    var scanned = new KeyRange(range.after(), stoppedAt != null ? stoppedAt : range.until());
    if (table.isPresent() && countRows(scanned) != rowsWithClock) {
      visitRowsWithoutClock(scanned, clocksMax, visitor);
    }
    return stoppedAt;
  }

  private long readKey(Statement row) {
    long hash = 0;
    for (int i = 0; i < key.length; i++) {
      key[i] = read(row, i);
      hash = RowHash.ofKey(hash, key[i]);
    }
    return hash;
  }

  private long hashCells(Statement row) {
    PackedCells cells = stored.clock().cells();
    int first = StoredClock.firstValue(table);
    long sum = 0;
    for (int column = 0; column < columnNames.length; column++) {
      if (cells.isPresent(column)) {
        sum +=
            RowHash.ofCell(
                columnNames[column], cells.columnVersion(column), read(row, first + column));
      }
    }
    return sum;
  }

  private SqlValue read(Statement row, int column) {
    SqlValue value = SqlValues.read(row, column);
    bytes += ContentReader.sizeOf(value);
    return value;
  }

  /// Counting is much cheaper than looking up the clock of every row.
  private long countRows(KeyRange range) {
    Statement count = bind(rangeSql.countRows(range.after() != null, range.until() != null), range);
    return count.rows().number();
  }

  /// Visits at most `max` rows. A later pass finds more once these have been repaired.
  private void visitRowsWithoutClock(KeyRange range, int max, Visitor visitor) {
    Statement rows =
        bind(rangeSql.selectRowsWithoutClock(range.after() != null, range.until() != null), range);
    try {
      for (int visited = 0; visited < max && rows.step(); visited++) {
        readKey(rows);
        long keyHash = 0;
        for (int i = 0; i < key.length; i++) {
          if (key[i] instanceof SqlValue.Text(var utf8)) {
            key[i] = new SqlValue.Text(table.normalizations().get(i).normalize(utf8));
          }
          keyHash = RowHash.ofKey(keyHash, key[i]);
        }
        visitor.visit(
            keyHash,
            RowHash.ofRow(keyHash, 0, RowHash.DAMAGED),
            false,
            () -> PackedKey.pack(Arrays.asList(key)));
      }
    } finally {
      rows.reset();
    }
  }

  private Statement bind(String query, KeyRange range) {
    Statement statement = sql.get(query);
    PackedKey after = range.after();
    PackedKey until = range.until();
    if (after != null) {
      KeyBinder.bind(statement, after);
    }
    if (until != null) {
      KeyBinder.of(statement, after == null ? 1 : 1 + key.length).bind(until);
    }
    return statement;
  }
}
