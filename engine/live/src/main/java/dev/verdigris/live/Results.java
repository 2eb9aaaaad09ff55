package dev.verdigris.live;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.sqlite.Checkpoint;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Writes results and their changes. The live thread's.
///
/// The first write begins a transaction; [#commit] ends it.
final class Results implements AutoCloseable {
  /// Rows removed at once: about a millisecond.
  static final int ROWS_REMOVED_AT_ONCE = 200;

  private final Connection connection;
  private final EngineSql sql;
  private boolean begun;
  private int logFrames;
  private int copyAtFrames = ResultLog.COPY_FRAMES;

  Results(Path directory) {
    connection = ResultTables.writer(directory);
    connection.afterCommit(this::committed);
    sql = new EngineSql(connection);
  }

  /// A query as it is found at the start.
  record Found(
      long number, UUID id, String sql, byte[] columns, long lastChange, long lastRow, long rows) {}

  /// The queries that were complete; what is left of others is to be removed.
  List<Found> load() {
    Statement row =
        sql.get(
            """
            SELECT id, uuid, sql, columns,
                max(last_change,
                    ifnull((SELECT max(c.id) FROM change c WHERE c.query = q.id), 0)),
                max(last_row, ifnull((SELECT max(r.id) FROM row r WHERE r.query = q.id), 0),
                    ifnull((SELECT max(c.row) FROM change c WHERE c.query = q.id), 0)),
                (SELECT count(*) FROM row r WHERE r.query = q.id)
            FROM query q WHERE complete ORDER BY id\
            """);
    var found = new ArrayList<Found>();
    while (row.step()) {
      found.add(
          new Found(
              row.columnLong(0),
              UUID.fromString(text(row, 1)),
              text(row, 2),
              Objects.requireNonNull(row.columnBlob(3)),
              row.columnLong(4),
              row.columnLong(5),
              row.columnLong(6)));
    }
    row.reset();
    return found;
  }

  private static String text(Statement row, int column) {
    return Objects.requireNonNull(row.columnText(column));
  }

  /// @return the query's number, which no other ever has
  long create(UUID id, String query, byte[] columns) {
    write(
            "INSERT INTO query(uuid, sql, columns, complete, last_change, last_row) "
                + "VALUES (?1, ?2, ?3, 0, 0, 0)")
        .bindText(1, id.toString())
        .bindText(2, query)
        .bindBlob(3, columns)
        .run();
    return connection.lastInsertRowid();
  }

  void complete(long query) {
    write("UPDATE query SET complete = 1 WHERE id = ?1").bindLong(1, query).run();
  }

  void insert(long query, long row, long key, byte[] cells) {
    write("INSERT INTO row VALUES (?1, ?2, ?3, ?4)")
        .bindLong(1, query)
        .bindLong(2, row)
        .bindLong(3, key)
        .bindBlob(4, cells)
        .run();
  }

  void update(long query, long row, byte[] cells) {
    write("UPDATE row SET cells = ?3 WHERE query = ?1 AND id = ?2")
        .bindLong(1, query)
        .bindLong(2, row)
        .bindBlob(3, cells)
        .run();
  }

  void delete(long query, long row) {
    write("DELETE FROM row WHERE query = ?1 AND id = ?2").bindLong(1, query).bindLong(2, row).run();
  }

  /// What a row has; null if there is none.
  byte @Nullable [] cells(long query, long row) {
    Statement found = write("SELECT cells FROM row WHERE query = ?1 AND id = ?2");
    found.bindLong(1, query).bindLong(2, row);
    try {
      return found.step() ? found.columnBlob(0) : null;
    } finally {
      found.reset();
    }
  }

  /// The first row with this key and these cells; 0 if there is none.
  long find(long query, long key, byte[] cells) {
    Statement found =
        write(
            "SELECT id FROM row INDEXED BY row_key WHERE query = ?1 "
                + "AND key = ?2 AND cells = ?3 ORDER BY id LIMIT 1");
    found.bindLong(1, query).bindLong(2, key).bindBlob(3, cells);
    try {
      return found.step() ? found.columnLong(0) : 0;
    } finally {
      found.reset();
    }
  }

  void log(long query, long change, Lines.Change type, long row, byte[] cells) {
    write("INSERT INTO change VALUES (?1, ?2, ?3, ?4, ?5)")
        .bindLong(1, query)
        .bindLong(2, change)
        .bindLong(3, type.number())
        .bindLong(4, row)
        .bindBlob(5, cells)
        .run();
  }

  /// Removes some of the changes that a query need not keep, the oldest first.
  ///
  /// @return whether there may be more
  boolean forget(LiveQuery query) {
    write("UPDATE query SET last_change = ?2, last_row = ?3 WHERE id = ?1")
        .bindLong(1, query.number())
        .bindLong(2, query.lastChange())
        .bindLong(3, query.lastRow())
        .run();
    write(
            "DELETE FROM change WHERE query = ?1 AND id IN (SELECT id FROM change "
                + "WHERE query = ?1 AND id < ?2 ORDER BY id LIMIT "
                + ROWS_REMOVED_AT_ONCE
                + ")")
        .bindLong(1, query.number())
        .bindLong(2, query.keptFrom())
        .run();
    return connection.changes() == ROWS_REMOVED_AT_ONCE;
  }

  /// Removes a query; its rows are left for [#clean].
  void drop(long query) {
    write("DELETE FROM query WHERE id = ?1").bindLong(1, query).run();
  }

  /// Removes some of what belongs to no query.
  ///
  /// @return whether there may be more
  boolean clean() {
    return clean("row") || clean("change");
  }

  private boolean clean(String table) {
    // One look for each query that has something there, instead of one for each row.
    Statement orphan =
        sql.get(
            "WITH RECURSIVE each(query) AS (SELECT min(query) FROM "
                + table
                + " UNION ALL SELECT (SELECT min(query) FROM "
                + table
                + " WHERE query > each.query) FROM each WHERE query IS NOT NULL) "
                + "SELECT query FROM each WHERE query IS NOT NULL "
                + "AND query NOT IN (SELECT id FROM query) LIMIT 1");
    long query;
    try {
      if (!orphan.step()) {
        return false;
      }
      query = orphan.columnLong(0);
    } finally {
      orphan.reset();
    }
    write(
            "DELETE FROM "
                + table
                + " WHERE query = ?1 AND id IN (SELECT id FROM "
                + table
                + " WHERE query = ?1 LIMIT "
                + ROWS_REMOVED_AT_ONCE
                + ")")
        .bindLong(1, query)
        .run();
    return true;
  }

  private Statement write(String text) {
    if (!begun) {
      sql.control("BEGIN IMMEDIATE");
      begun = true;
    }
    return sql.get(text);
  }

  /// Makes durable what was written since the last time.
  void commit() {
    if (begun) {
      sql.control("COMMIT");
      begun = false;
    }
  }

  private void committed(int frames) {
    if (frames < logFrames) { // the log was begun anew
      copyAtFrames = ResultLog.COPY_FRAMES;
    }
    logFrames = frames;
  }

  /// Whether it is time for [ResultLog#copy]; true once for each time.
  boolean isLogLong() {
    if (logFrames < copyAtFrames) {
      return false;
    }
    copyAtFrames = logFrames + ResultLog.COPY_FRAMES;
    return true;
  }

  /// Copies what is left of a log that was just copied, if it is time to begin it anew and nobody
  /// reads. What was written since the last [#commit] becomes durable first.
  void restartLog() {
    if (logFrames >= ResultLog.RESTART_FRAMES) {
      commit(); // within a transaction SQLite does not do it
      connection.busyTimeout(Duration.ZERO);
      if (connection.checkpoint(Checkpoint.Mode.RESTART).complete()) {
        committed(0);
      }
      connection.busyTimeout(ResultTables.BUSY_TIMEOUT);
    }
  }

  @Override
  public void close() {
    sql.close();
    connection.close();
  }
}
