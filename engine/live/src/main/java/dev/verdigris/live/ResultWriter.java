package dev.verdigris.live;

import dev.verdigris.sqlite.Checkpoint;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.PreparedStatements;
import dev.verdigris.sqlite.Statement;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Writes results and their changes to the results database. Confined to the live thread.
///
/// The first write begins a transaction, and [#commit] ends it.
final class ResultWriter implements AutoCloseable {
  /// The number of rows deleted per batch, which takes about a millisecond.
  static final int DELETE_BATCH_ROWS = 200;

  private final Connection connection;
  private final PreparedStatements sql;
  private boolean inTransaction;
  private int walFrames;
  private int nextCheckpointFrames = ResultCheckpointer.CHECKPOINT_FRAMES;

  ResultWriter(Path directory) {
    connection = ResultTables.writer(directory);
    connection.afterCommit(this::onCommit);
    sql = new PreparedStatements(connection);
  }

  /// A query as it is loaded at startup.
  record StoredQuery(
      long number, UUID id, String sql, byte[] columns, long lastChange, long lastRow, long rows) {}

  /// Loads the complete queries. The remains of incomplete ones are left for cleanup.
  List<StoredQuery> load() {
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
    var found = new ArrayList<StoredQuery>();
    while (row.step()) {
      found.add(
          new StoredQuery(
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

  /// @return the query's number, which is never reused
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

  /// Returns the cells of a row, or null if the row does not exist.
  byte @Nullable [] cells(long query, long row) {
    Statement found = write("SELECT cells FROM row WHERE query = ?1 AND id = ?2");
    found.bindLong(1, query).bindLong(2, row);
    try {
      return found.step() ? found.columnBlob(0) : null;
    } finally {
      found.reset();
    }
  }

  /// Returns the ID of the first row with this key and these cells, or 0 if there is none.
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

  void appendChange(long query, long change, EventJson.ChangeType type, long row, byte[] cells) {
    write("INSERT INTO change VALUES (?1, ?2, ?3, ?4, ?5)")
        .bindLong(1, query)
        .bindLong(2, change)
        .bindLong(3, type.number())
        .bindLong(4, row)
        .bindBlob(5, cells)
        .run();
  }

  /// Deletes a batch of a query's expired changes, oldest first.
  ///
  /// @return whether more may remain
  boolean pruneChanges(LiveQuery query) {
    write("UPDATE query SET last_change = ?2, last_row = ?3 WHERE id = ?1")
        .bindLong(1, query.number())
        .bindLong(2, query.lastChange())
        .bindLong(3, query.lastRow())
        .run();
    write(
            "DELETE FROM change WHERE query = ?1 AND id IN (SELECT id FROM change "
                + "WHERE query = ?1 AND id < ?2 ORDER BY id LIMIT "
                + DELETE_BATCH_ROWS
                + ")")
        .bindLong(1, query.number())
        .bindLong(2, query.firstRetainedChange())
        .run();
    return connection.changes() == DELETE_BATCH_ROWS;
  }

  /// Deletes a query. Its rows are left for [#deleteOrphans].
  void drop(long query) {
    write("DELETE FROM query WHERE id = ?1").bindLong(1, query).run();
  }

  /// Deletes a batch of the rows and changes that belong to no query.
  ///
  /// @return whether more may remain
  boolean deleteOrphans() {
    return deleteOrphans("row") || deleteOrphans("change");
  }

  private boolean deleteOrphans(String table) {
    // Skip-scan: one index lookup per query instead of one per row.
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
                + DELETE_BATCH_ROWS
                + ")")
        .bindLong(1, query)
        .run();
    return true;
  }

  private Statement write(String text) {
    if (!inTransaction) {
      sql.control("BEGIN IMMEDIATE");
      inTransaction = true;
    }
    return sql.get(text);
  }

  /// Commits the writes since the last commit.
  void commit() {
    if (inTransaction) {
      sql.control("COMMIT");
      inTransaction = false;
    }
  }

  private void onCommit(int blocks) {
    if (blocks < walFrames) { // The WAL was restarted.
      nextCheckpointFrames = ResultCheckpointer.CHECKPOINT_FRAMES;
    }
    walFrames = blocks;
  }

  /// Returns whether [ResultCheckpointer#checkpoint] is due. Returns true once per threshold.
  boolean isCheckpointDue() {
    if (walFrames < nextCheckpointFrames) {
      return false;
    }
    nextCheckpointFrames = walFrames + ResultCheckpointer.CHECKPOINT_FRAMES;
    return true;
  }

  /// Restarts a WAL that was just checkpointed, if it has reached the restart threshold and has no
  /// readers. Commits any pending writes first.
  void restartWal() {
    if (walFrames >= ResultCheckpointer.RESTART_FRAMES) {
      commit(); // SQLite cannot checkpoint inside a transaction.
      connection.busyTimeout(Duration.ZERO);
      if (connection.checkpoint(Checkpoint.Mode.RESTART).complete()) {
        onCommit(0);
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
