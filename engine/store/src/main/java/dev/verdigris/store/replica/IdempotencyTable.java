package dev.verdigris.store.replica;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.IdempotencyKeys;
import dev.verdigris.store.ProtectedNames;
import dev.verdigris.store.StoreException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Stores the results of recent transactions by their idempotency keys, within the caller's
/// transaction. The table is local to the node, is created on first use, and is hidden from clients.
///
/// A row's ID is the total size of all rows so far, so the oldest rows beyond the size limit are a
/// range of IDs.
public final class IdempotencyTable {
  private static final String NAME = ProtectedNames.IDEMPOTENCY;

  /// The least that a row counts towards [IdempotencyKeys#TOTAL_BYTES_MAX].
  private static final long ROW_BYTES_MIN =
      IdempotencyKeys.TOTAL_BYTES_MAX / IdempotencyKeys.KEYS_MAX;

  /// The most rows that one statement deletes.
  private static final int DELETION_BATCH = 16;

  private static final String COLUMNS = "id, user, key, created, request, result, position";

  private final EngineSql sql;

  public IdempotencyTable(EngineSql sql) {
    this.sql = sql;
  }

  /// @param now in Unix seconds
  public IdempotencyKeys.@Nullable Entry find(IdempotencyKeys.Key key, long now) {
    if (!exists()) {
      return null;
    }
    String query =
        "SELECT request, result, position FROM "
            + NAME
            + " WHERE user = ?1 AND key = ?2 AND created > ?3";
    return sql.query(query, key.user(), key.text(), now - IdempotencyKeys.RETENTION.toSeconds())
        .first(row ->
            new IdempotencyKeys.Entry(row.requireText(0), row.requireText(1), row.columnText(2)));
  }

  /// @param now in Unix seconds
  public void save(IdempotencyKeys.Key key, IdempotencyKeys.Entry entry, long now) {
    if (!exists()) {
      create();
    }
    long id =
        sql.queryLong("SELECT coalesce(max(id), 0) FROM " + NAME)
            + Math.max(ROW_BYTES_MIN, entry.result().getBytes(StandardCharsets.UTF_8).length);
    Statement insert =
        sql.get(
            "REPLACE INTO "
                + NAME
                + " ("
                + COLUMNS
                + ") VALUES (?1, ?2, ?3, ?4, ?5, ?6, nullif(?7, ''))");
    insert
        .bindLong(1, id)
        .bindText(2, key.user())
        .bindText(3, key.text())
        .bindLong(4, now)
        .bindText(5, entry.request())
        .bindText(6, entry.result())
        .bindText(7, Objects.requireNonNullElse(entry.position(), ""))
        .run();
    deleteOldest(id, now, IdempotencyKeys.RETENTION);
    long excessId = id - IdempotencyKeys.TOTAL_BYTES_MAX;
    boolean hasMore = true;
    while (hasMore) {
      hasMore = deleteOldest(excessId, now, IdempotencyKeys.RETENTION_MIN) == DELETION_BATCH;
    }
    if (id - sql.queryLong("SELECT min(id) FROM " + NAME) > IdempotencyKeys.RECENT_BYTES_MAX) {
      throw new StoreException(
          StoreException.Reason.BUSY,
          "this node has stored too many idempotency keys in the last "
              + IdempotencyKeys.RETENTION_MIN.toMinutes()
              + " minutes; retry later or at another node");
    }
  }

  /// Deletes those of the oldest rows that have at most this ID and at least this age. A time that far
  /// in the future also counts, because the clock may have been set back.
  ///
  /// @return the number of deleted rows
  private long deleteOldest(long idMax, long now, Duration age) {
    sql.get(
            "DELETE FROM "
                + NAME
                + " WHERE id <= ?1 AND abs(?2 - created) >= ?3 AND id IN (SELECT id FROM "
                + NAME
                + " ORDER BY id LIMIT "
                + DELETION_BATCH
                + ")")
        .bindLong(1, idMax)
        .bindLong(2, now)
        .bindLong(3, age.toSeconds())
        .run();
    return sql.connection().changes();
  }

  /// Replaces this table with that of another database. No transaction may be open.
  public void replaceWith(IdempotencyTable source) {
    sql.connection().exec("DROP TABLE IF EXISTS " + NAME);
    if (!source.exists()) {
      return;
    }
    sql.connection().exec("BEGIN");
    create();
    try (Statement rows = source.sql.connection().prepare("SELECT " + COLUMNS + " FROM " + NAME)) {
      while (rows.step()) {
        Statement insert =
            sql.get("INSERT INTO " + NAME + " (" + COLUMNS + ") VALUES (?, ?, ?, ?, ?, ?, ?)");
        SqlValues.bind(insert, 1, SqlValues.read(rows, 0, rows.columnCount())).run();
      }
    }
    sql.connection().exec("COMMIT");
  }

  private boolean exists() {
    return sql.hasTable(NAME);
  }

  private void create() {
    sql.connection()
        .exec(
            "CREATE TABLE "
                + NAME
                + "(id INTEGER PRIMARY KEY, user TEXT NOT NULL, key TEXT NOT NULL, created INTEGER"
                + " NOT NULL, request TEXT NOT NULL, position TEXT, result TEXT NOT NULL, UNIQUE"
                + " (user, key))");
  }
}
