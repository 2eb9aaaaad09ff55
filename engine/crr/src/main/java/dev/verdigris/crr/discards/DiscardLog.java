package dev.verdigris.crr.discards;

import dev.verdigris.crr.conflicts.Conflicts;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Keys;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.types.DiscardedWrite;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.time.HybridClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Maintains the table of discarded writes, which is local to the node. Clients can query it and
/// subscribe to it.
///
/// A row's ID is the total size of all rows so far, so the oldest rows beyond the size limit are a
/// range of IDs.
public final class DiscardLog {
  public static final Duration RETENTION = Duration.ofDays(30);
  public static final long BYTES_MAX = 32 << 20;

  /// What a row counts towards the limit besides its key and values.
  private static final int ROW_BYTES = 512;

  private static final String NAME = Names.DISCARDED;
  private static final String TIME =
      "strftime('%%Y-%%m-%%d %%H:%%M:%%f', ?%d / 1000.0, 'unixepoch')";

  /// `STRICT` keeps `ANY` from converting values. The index also makes a repeated entry a no-op.
  private static final String CREATE =
      """
      CREATE TABLE IF NOT EXISTS %1$s(id INTEGER PRIMARY KEY, cause TEXT NOT NULL,
        table_name TEXT NOT NULL, "key" ANY, column_name TEXT,
        value ANY, actor TEXT NOT NULL, version INTEGER NOT NULL, written_at TEXT NOT NULL,
        winner_value ANY, winner_actor TEXT NOT NULL, winner_version INTEGER NOT NULL,
        winner_written_at TEXT NOT NULL, recorded_at TEXT NOT NULL, pk BLOB NOT NULL) STRICT;
      CREATE UNIQUE INDEX IF NOT EXISTS __vg_discarded_cell
        ON %1$s(table_name, pk, column_name, actor, version)
      """
          .formatted(NAME);

  private static final String INSERT =
      "INSERT OR IGNORE INTO %s VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, %s, ?10, ?11, ?12, %s, %s, ?15)"
          .formatted(NAME, TIME.formatted(9), TIME.formatted(13), TIME.formatted(14));

  private final EngineSql sql;
  private final Sites sites;
  private @Nullable HybridClock clock;

  /// The highest ID before the current transaction added rows, or -1 if it has added none.
  private long idBefore = -1;

  /// One side of a conflict.
  record Side(SqlValue value, long site, long version, Timestamp time) {
    /// A deletion of which nothing is left.
    static final Side UNKNOWN = new Side(SqlValue.NULL, -1, 0, Timestamp.ZERO);
  }

  public DiscardLog(EngineSql sql, Sites sites) {
    this.sql = sql;
    this.sites = sites;
  }

  /// Creates the table if it is missing, so that clients can subscribe before the first conflict.
  public void create() {
    sql.connection().exec(CREATE);
  }

  /// Sets the clock that dates the entries.
  public void begin(HybridClock hybridClock) {
    clock = hybridClock;
  }

  void add(
      DiscardedWrite.Cause cause, RowKey row, @Nullable String column, Side lost, Side winner) {
    long lastId = lastId();
    idBefore = idBefore < 0 ? lastId : Math.min(idBefore, lastId);
    long bytes =
        ROW_BYTES
            + 3L * row.key().bytes().length
            + SqlValue.contentBytes(lost.value())
            + SqlValue.contentBytes(winner.value());
    Statement insert =
        sql.get(INSERT)
            .bindLong(1, lastId + bytes)
            .bindText(2, Names.lowerAscii(cause.name()))
            .bindText(3, row.table())
            .bindText(5, column)
            .bindLong(14, nowMillis())
            .bindBlob(15, row.key().bytes());
    SqlValues.bind(insert, 4, Conflicts.displayValue(Keys.values(row.key())));
    bind(insert, 6, lost);
    bind(insert, 10, winner).run();
  }

  private Statement bind(Statement insert, int first, Side side) {
    return SqlValues.bind(insert, first, side.value())
        .bindText(
            first + 1,
            (side.equals(Side.UNKNOWN) ? new ActorId(0, 0) : sites.actor(side.site()))
                .toUuidString())
        .bindLong(first + 2, side.version())
        .bindLong(first + 3, side.time().unixMillis());
  }

  /// Returns whether the entries use less than half of the size limit.
  boolean isHalfEmpty() {
    return lastId() - sql.queryLong("SELECT ifnull(min(id), 0) FROM " + NAME) < BYTES_MAX / 2;
  }

  /// Returns whether a row has an entry without a column.
  boolean has(DiscardedWrite.Cause cause, RowKey row, long version) {
    return sql.query(
            "SELECT 1 FROM "
                + NAME
                + " WHERE table_name = ?1 AND pk = ?2 AND column_name IS NULL AND cause = ?3 AND"
                + " version = ?4",
            row.table(),
            row.key().bytes(),
            Names.lowerAscii(cause.name()),
            version)
        .exist();
  }

  private long lastId() {
    return sql.queryLong("SELECT ifnull(max(id), 0) FROM " + NAME);
  }

  private long nowMillis() {
    return wallTime().unixMillis();
  }

  Timestamp wallTime() {
    return Objects.requireNonNull(clock).wallTime();
  }

  /// Removes the entries that are older than the retention. The age counts from the latest of an entry's
  /// times, because the local clock may have been behind when it was recorded.
  ///
  /// @param nowEpochSecond a time that no single wrong clock can advance
  /// @return the rows that were removed
  public List<RowKey> expire(long nowEpochSecond) {
    // The first entry that was recorded within the retention ends the search.
    String delete =
        """
        DELETE FROM %1$s
        WHERE id < ifnull((SELECT id FROM %1$s WHERE recorded_at >= %2$s ORDER BY id LIMIT 1), ?2)
          AND max(written_at, winner_written_at) < %2$s
        RETURNING id
        """
            .formatted(NAME, TIME.formatted(1));
    long oldestMillis = Duration.ofSeconds(nowEpochSecond).minus(RETENTION).toMillis();
    return sql.query(delete, oldestMillis, Long.MAX_VALUE).map(DiscardLog::keyOf);
  }

  /// Applies the size limit if the transaction has added rows. Call it before each commit.
  ///
  /// @return the rows that were added or removed
  public List<RowKey> finish() {
    if (idBefore < 0) {
      return List.of();
    }
    long before = idBefore;
    idBefore = -1;
    long firstKept = lastId() - BYTES_MAX + 1;
    var changed = new ArrayList<RowKey>();
    addIds(changed, 0, Math.min(before, firstKept - 1));
    sql.get("DELETE FROM " + NAME + " WHERE id < ?1").bindLong(1, firstKept).run();
    addIds(changed, before, Long.MAX_VALUE);
    return changed;
  }

  /// Removes the entries of a row that were written until a time, in Unix milliseconds.
  ///
  /// @return the rows that were removed
  public List<RowKey> erase(RowKey row, long untilMillis) {
    String delete =
        "DELETE FROM %s WHERE table_name = ?1 AND pk = ?2 AND written_at <= %s RETURNING id"
            .formatted(NAME, TIME.formatted(3));
    return sql.query(delete, row.table(), row.key().bytes(), untilMillis).map(DiscardLog::keyOf);
  }

  private static RowKey keyOf(Statement entry) {
    return new RowKey(NAME, PackedKey.pack(List.of(SqlValue.of(entry.columnLong(0)))));
  }

  private void addIds(List<RowKey> rows, long after, long until) {
    Statement ids = sql.get("SELECT id FROM " + NAME + " WHERE id > ?1 AND id <= ?2");
    ids.bindLong(1, after).bindLong(2, until);
    while (ids.step()) {
      rows.add(keyOf(ids));
    }
    ids.reset();
  }

  /// Makes the entries follow a renamed table, so that they stay under its grants.
  public static void renameTable(EngineSql sql, String from, String to) {
    sql.get("UPDATE OR REPLACE " + NAME + " SET table_name = ?2 WHERE table_name = ?1")
        .bindText(1, from)
        .bindText(2, to)
        .run();
  }

  /// Counts the entries, on any connection.
  public static long count(EngineSql sql) {
    return exists(sql) ? sql.queryLong("SELECT count(*) FROM " + NAME) : 0;
  }

  /// Counts the entries that were recorded since a time, in Unix milliseconds. Those of the built-in tables
  /// of service discovery are left out, because their owners write them again.
  public static long countSince(EngineSql sql, long unixMillis) {
    String query =
        "SELECT count(*) FROM %s WHERE recorded_at >= %s AND table_name NOT GLOB 'discovery_*'"
            .formatted(NAME, TIME.formatted(1));
    return exists(sql) ? sql.query(query, unixMillis).number() : 0;
  }

  /// Reads the newest entries first, on any connection.
  ///
  /// @param row limits the result to one row of a table, unless it is null
  /// @param valueLengthMax longer strings and blobs are truncated
  public static List<DiscardedWrite> read(
      EngineSql sql, @Nullable RowKey row, int max, int valueLengthMax) {
    var found = new ArrayList<DiscardedWrite>();
    if (!exists(sql)) {
      return found;
    }
    Statement rows =
        sql.get(
            """
            SELECT cause, table_name, "key", column_name,
              iif(length(value) > ?2, substr(value, 1, ?2), value), actor, version, written_at,
              iif(length(winner_value) > ?2, substr(winner_value, 1, ?2), winner_value),
              winner_actor, winner_version, winner_written_at, id
            FROM %s WHERE %s ORDER BY id DESC LIMIT ?1
            """
                .formatted(NAME, row == null ? "true" : "table_name = ?3 AND pk = ?4"));
    rows.bindLong(1, max).bindLong(2, valueLengthMax);
    if (row != null) {
      rows.bindText(3, row.table()).bindBlob(4, row.key().bytes());
    }
    while (rows.step()) {
      found.add(
          new DiscardedWrite(
              rows.columnLong(12),
              rows.requireText(0),
              rows.requireText(1),
              SqlValues.read(rows, 2),
              rows.columnText(3),
              write(rows, 4),
              write(rows, 8)));
    }
    rows.reset();
    return found;
  }

  private static DiscardedWrite.Write write(Statement row, int first) {
    return new DiscardedWrite.Write(
        SqlValues.read(row, first),
        row.requireText(first + 1),
        row.columnLong(first + 2),
        row.requireText(first + 3));
  }

  private static boolean exists(EngineSql sql) {
    return sql.queryLong("SELECT count(*) FROM sqlite_schema WHERE name = '" + NAME + "'") != 0;
  }
}
