package dev.verdigris.crr.check;

import static dev.verdigris.hash.SplitMix64.avalanche;

import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.PackedCells;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Statement;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.stream.IntStream;

/// Computes checksums with which replicas can verify that they have converged. Each is a sum of row
/// hashes, so it does not depend on order.
///
/// The row checksum covers the local schema and uses the values as originally written. The clock
/// checksum covers all live rows, including absent tables and columns, so it also matches between
/// replicas with different schemas.
public final class Digests {
  private final EngineSql sql;
  private final Tables tables;
  private final Sites sites;

  /// The checksums of a database.
  ///
  /// @param rowCount the number of live rows
  /// @param rows the checksum of the rows
  /// @param clocks the checksum of the clocks of live rows
  /// @param tombstones the checksum of the tombstones, which nodes garbage-collect at different
  ///     times
  public record Sums(long rowCount, long rows, long clocks, long tombstones) {}

  public Digests(EngineSql sql) {
    this.sql = sql;
    this.tables = new Tables(sql);
    this.sites = new Sites(sql);
  }

  /// Reads all replicated tables in one transaction.
  public Sums read() {
    sql.control("BEGIN");
    try {
      tables.refresh();
      var sums = new Sums(0, 0, 0, 0);
      for (ReplicatedTable table : tables.all()) {
        sums = add(sums, table);
      }
      return sums;
    } finally {
      sql.control("COMMIT");
    }
  }

  private Sums add(Sums before, ReplicatedTable table) {
    int[] byIdentity =
        IntStream.range(0, table.columns().size())
            .boxed()
            .sorted(Comparator.comparing(table::columnIdentity))
            .mapToInt(Integer::intValue)
            .toArray();
    var clock = new ClockRow();
    int keys = table.keys().size();
    long count = before.rowCount();
    long rows = before.rows();
    long clocks = before.clocks();
    long tombstones = before.tombstones();
    try (Statement all = sql.connection().prepare(new TableSql(table).selectAll())) {
      while (all.step()) {
        var key = new Hash().text(table.identity()).number(keys);
        for (int i = 0; i < keys; i++) {
          key.value(SqlValues.read(all, i));
        }
        clock.read(table, all, keys);
        long hash = hash(key.copy(), clock, table, byIdentity);
        clocks += clock.isAlive() ? hash : 0;
        tombstones += clock.isAlive() ? 0 : hash;
        if (clock.isAlive() && table.isPresent()) {
          count++;
          for (int column : byIdentity) {
            if (table.hasColumn(column)) {
              key.text(table.columnIdentity(column))
                  .value(SqlValues.read(all, keys + ClockRow.COLUMNS + column));
            }
          }
          rows += key.finish();
        }
      }
    }
    return new Sums(count, rows, clocks, tombstones);
  }

  private long hash(Hash key, ClockRow clock, ReplicatedTable table, int[] byIdentity) {
    key.number(clock.causalLength());
    if (clock.hasSentinel()) {
      stamp(key, clock.site(), clock.version());
    } else {
      key.number(0);
    }
    PackedCells cells = clock.cells();
    for (int column : byIdentity) {
      if (cells.isPresent(column)) {
        key.text(table.columnIdentity(column)).number(cells.columnVersion(column));
        stamp(key, cells.site(column), cells.version(column));
      }
    }
    return key.finish();
  }

  private void stamp(Hash hash, long site, long version) {
    ActorId actor = sites.actor(site);
    hash.number(actor.high()).number(actor.low()).number(version);
  }

  /// FNV-1a over 64-bit words, with the SplitMix64 finalizer.
  private static final class Hash {
    private static final long PRIME = 0x100000001b3L;
    private long state = 0xcbf29ce484222325L;

    Hash copy() {
      var copy = new Hash();
      copy.state = state;
      return copy;
    }

    Hash number(long number) {
      state = avalanche(state ^ number) * PRIME;
      return this;
    }

    Hash text(String text) {
      return bytes(text.getBytes(StandardCharsets.UTF_8));
    }

    Hash value(SqlValue value) {
      return switch (value) {
        case SqlValue.Null _ -> number(0);
        case SqlValue.Int(var n) -> number(1).number(n);
        // SQLite does not treat 0.0 to -0.0 as a change, so adding 0.0 normalizes both to 0.0.
        case SqlValue.Real(var d) -> number(2).number(Double.doubleToLongBits(d + 0.0));
        case SqlValue.Text(var utf8) -> number(3).bytes(utf8);
        case SqlValue.Blob(var blob) -> number(4).bytes(blob);
      };
    }

    private Hash bytes(byte[] bytes) {
      number(bytes.length);
      for (byte b : bytes) {
        state = (state ^ b & 0xff) * PRIME;
      }
      return this;
    }

    long finish() {
      return avalanche(state);
    }
  }
}
