package dev.verdigris.live;

import dev.verdigris.sqlite.Checkpoint;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.PreparedStatements;
import dev.verdigris.sqlite.Statement;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Writes results and their changes to the results database, in batches. Guarded by the engine's
/// lock.
///
/// Row changes and published changes are buffered, and the latter are also appended to the
/// [ChangeJournal]. Any other write applies the buffer first and begins a transaction, which
/// [#commit] ends.
final class ResultWriter implements AutoCloseable {
  /// The number of rows deleted per batch, which takes about a millisecond.
  static final int DELETE_BATCH_ROWS = 200;

  /// The size at which a batch of deleted changes ends early.
  private static final int DELETE_BATCH_BYTES = 64 << 10;

  /// The number of buffered changes at which a commit is due. It takes about a millisecond, during
  /// which nothing is published.
  static final int BATCH_CHANGES = 256;

  /// The length of the journal at which a commit is due.
  private static final int BATCH_BYTES = ChangeJournal.FILE_BYTES / 2;

  private record BufferedRow(long query, RowChange change) {}

  private record BufferedChange(LiveQuery query, long id, RowChange change) {}

  private record RowKey(long query, long key) {}

  private final Connection connection;
  private final PreparedStatements sql;
  private final ChangeJournal journal;

  private final List<BufferedRow> bufferedRows = new ArrayList<>();
  private final List<BufferedChange> bufferedChanges = new ArrayList<>();

  /// The last of [#bufferedRows] for each key.
  private final Map<RowKey, RowChange> lastByKey = new HashMap<>();

  /// The queries that have changes in the open transaction.
  private final List<LiveQuery> uncommitted = new ArrayList<>();

  private boolean syncsChanges;

  /// Whether the last [#setSyncsChanges] is incomplete.
  private boolean isSwitching;

  private boolean hasUnjournaledChanges;
  private boolean inTransaction;
  private int walFrames;
  private int nextCheckpointFrames = ResultCheckpointer.CHECKPOINT_FRAMES;
  private boolean isCheckpointing;

  ResultWriter(Path directory) {
    journal = ChangeJournal.open(directory);
    connection = ResultTables.writer(directory);
    syncsChanges = ResultTables.syncsChanges(connection);
    connection.afterCommit(this::onCommit);
    sql = new PreparedStatements(connection);
  }

  /// A query as it is loaded at startup.
  record StoredQuery(
      long number,
      UUID id,
      String sql,
      byte[] columns,
      long lastChange,
      long lastRow,
      long rows,
      long historyBytes) {}

  /// Commits the changes that a crash has left in the journal, and loads the complete queries. The
  /// rows of incomplete ones are left for cleanup.
  List<StoredQuery> load() {
    journal.entries().forEach(this::replay);
    write("DELETE FROM query WHERE NOT complete").run();
    write("DELETE FROM subscription WHERE query NOT IN (SELECT id FROM query)").run();
    commit();
    journal.clear();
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
              row.columnLong(6),
              historyBytes(row.columnLong(0))));
    }
    row.reset();
    return found;
  }

  /// Applies a journal entry, unless it was committed just before the crash or its query has ended.
  private void replay(ChangeJournal.Entry entry) {
    Statement row =
        write(
            "SELECT id, max(last_change, ifnull((SELECT max(c.id) FROM change c "
                + "WHERE c.query = q.id), 0)) FROM query q WHERE uuid = ?1");
    row.bindText(1, entry.query().toString());
    long query;
    long lastChange;
    try {
      if (!row.step()) {
        return;
      }
      query = row.columnLong(0);
      lastChange = row.columnLong(1);
    } finally {
      row.reset();
    }
    if (entry.id() == lastChange + 1) {
      writeRow(query, entry.change());
      writeChange(query, entry.id(), entry.change());
    } else if (entry.id() > lastChange) {
      drop(query); // Published changes are lost, so their IDs must not be assigned again.
    }
  }

  private long historyBytes(long query) {
    Statement row = sql.get("SELECT length(cells) FROM change WHERE query = ?1");
    row.bindLong(1, query);
    long bytes = 0;
    while (row.step()) {
      bytes += ResultTables.changeBytes(row.columnLong(0));
    }
    row.reset();
    return bytes;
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

  void changeRow(long query, RowChange change) {
    bufferedRows.add(new BufferedRow(query, change));
    lastByKey.put(new RowKey(query, change.key()), change);
  }

  private void writeRow(long query, RowChange change) {
    Statement statement =
        switch (change.type()) {
          case INSERT ->
              sql.get("INSERT INTO row VALUES (?1, ?2, ?3, ?4)")
                  .bindLong(3, change.key())
                  .bindBlob(4, change.cells());
          case UPDATE ->
              sql.get("UPDATE row SET cells = ?3 WHERE query = ?1 AND id = ?2")
                  .bindBlob(3, change.cells());
          case DELETE -> sql.get("DELETE FROM row WHERE query = ?1 AND id = ?2");
        };
    statement.bindLong(1, query).bindLong(2, change.row()).run();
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

  /// Returns the ID of a row with this key and these cells, or 0 if there is none.
  long find(long query, long key, byte[] cells) {
    RowChange last = lastByKey.get(new RowKey(query, key));
    if (last != null) {
      if (last.type() != EventJson.ChangeType.DELETE && Arrays.equals(last.cells(), cells)) {
        return last.row();
      }
      applyBuffers(); // Another row has the same key.
    }
    Statement found =
        sql.get(
            "SELECT id FROM row INDEXED BY row_key WHERE query = ?1 "
                + "AND key = ?2 AND cells = ?3 ORDER BY id LIMIT 1");
    found.bindLong(1, query).bindLong(2, key).bindBlob(3, cells);
    try {
      return found.step() ? found.columnLong(0) : 0;
    } finally {
      found.reset();
    }
  }

  /// Adds a change to the history of a query. It may be published once it [#isRecoverable].
  void appendChange(LiveQuery query, long id, RowChange change) {
    bufferedChanges.add(new BufferedChange(query, id, change));
    hasUnjournaledChanges =
        hasUnjournaledChanges || syncsChanges || !journal.append(query.id(), id, change);
  }

  private void writeChange(long query, long id, RowChange change) {
    sql.get("INSERT INTO change VALUES (?1, ?2, ?3, ?4, ?5)")
        .bindLong(1, query)
        .bindLong(2, id)
        .bindLong(3, change.type().number())
        .bindLong(4, change.row())
        .bindBlob(5, change.cells())
        .run();
  }

  /// Deletes a batch of a query's changes before `firstRetained`, oldest first.
  ///
  /// @return their size according to [ResultTables#changeBytes]; 0 if there were none
  long pruneChanges(LiveQuery query, long firstRetained) {
    Statement oldest =
        write("SELECT id, length(cells) FROM change WHERE query = ?1 AND id < ?2 ORDER BY id");
    oldest.bindLong(1, query.number()).bindLong(2, firstRetained);
    long last = 0;
    long bytes = 0;
    try {
      for (int i = 0; i < DELETE_BATCH_ROWS && bytes < DELETE_BATCH_BYTES && oldest.step(); i++) {
        last = oldest.columnLong(0);
        bytes += ResultTables.changeBytes(oldest.columnLong(1));
      }
    } finally {
      oldest.reset();
    }
    write("UPDATE query SET last_change = ?2, last_row = ?3 WHERE id = ?1")
        .bindLong(1, query.number())
        .bindLong(2, query.lastChange())
        .bindLong(3, query.lastRow())
        .run();
    write("DELETE FROM change WHERE query = ?1 AND id <= ?2")
        .bindLong(1, query.number())
        .bindLong(2, last)
        .run();
    return bytes;
  }

  /// Deletes a query. Its rows are left for [#deleteOrphans].
  void drop(long query) {
    write("DELETE FROM query WHERE id = ?1").bindLong(1, query).run();
    write("DELETE FROM subscription WHERE query = ?1").bindLong(1, query).run();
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

  /// Returns a statement that runs in the current transaction.
  Statement write(String text) {
    applyBuffers();
    return sql.get(text);
  }

  /// Begins a transaction if none is open, and writes the buffered changes.
  private void applyBuffers() {
    if (!inTransaction) {
      sql.control("BEGIN IMMEDIATE");
      inTransaction = true;
    }
    for (BufferedRow row : bufferedRows) {
      writeRow(row.query(), row.change());
      lastByKey.remove(new RowKey(row.query(), row.change().key()));
    }
    bufferedRows.clear();
    for (BufferedChange change : bufferedChanges) {
      writeChange(change.query().number(), change.id(), change.change());
      if (change.id() == change.query().lastChange()) {
        uncommitted.add(change.query());
      }
    }
    bufferedChanges.clear();
  }

  /// Returns whether commits are synced to disk. Changes then bypass the journal, which does not
  /// survive a power failure.
  boolean syncsChanges() {
    return syncsChanges;
  }

  /// Returns whether the file survives a power failure with everything that is committed.
  boolean isSynced() {
    return syncsChanges && !isSwitching;
  }

  /// Starts or stops syncing, and commits pending writes if it does. A checkpoint or a reader can
  /// prevent the switch, so the caller must repeat this periodically.
  void setSyncsChanges(boolean isWanted) {
    if (isCheckpointing || (isWanted == syncsChanges && !isSwitching)) {
      return;
    }
    commit();
    connection.busyTimeout(ResultCheckpointer.READER_WAIT);
    isSwitching = !ResultTables.trySetSynced(connection, isWanted);
    connection.busyTimeout(ResultTables.BUSY_TIMEOUT);
    syncsChanges = isWanted || isSwitching;
  }

  /// Returns whether all appended changes would survive a process crash without a commit.
  boolean isRecoverable() {
    return !hasUnjournaledChanges;
  }

  /// Returns whether a transaction is open or the batch is full.
  boolean isCommitDue() {
    return inTransaction
        || hasUnjournaledChanges
        || bufferedRows.size() >= BATCH_CHANGES
        || journal.length() >= BATCH_BYTES;
  }

  /// Commits all writes, including the buffered ones.
  void commit() {
    if (inTransaction || !bufferedRows.isEmpty()) {
      applyBuffers();
      sql.control("COMMIT");
      inTransaction = false;
      journal.clear();
      hasUnjournaledChanges = false;
      uncommitted.forEach(LiveQuery::markCommitted);
      uncommitted.clear();
    }
  }

  private void onCommit(int blocks) {
    if (blocks < walFrames) { // The WAL was restarted.
      nextCheckpointFrames = ResultCheckpointer.CHECKPOINT_FRAMES;
    }
    walFrames = blocks;
  }

  /// Returns whether [ResultCheckpointer#checkpoint] is due. If so, the caller must run it and then
  /// call [#restartWal]. Only one runs at a time, because a running checkpoint prevents the restart.
  boolean beginCheckpoint() {
    if (isCheckpointing || walFrames < nextCheckpointFrames) {
      return false;
    }
    isCheckpointing = true;
    nextCheckpointFrames = walFrames + ResultCheckpointer.CHECKPOINT_FRAMES;
    return true;
  }

  /// Returns whether a checkpoint is running and the WAL is oversized.
  boolean isCheckpointBehind() {
    return isCheckpointing && walFrames >= ResultCheckpointer.OVERSIZED_FRAMES;
  }

  /// Restarts a WAL that was just checkpointed, if it has reached the restart threshold and has no
  /// readers. Waits briefly for the readers of an oversized WAL. Commits any pending writes first.
  void restartWal() {
    isCheckpointing = false;
    if (walFrames >= ResultCheckpointer.RESTART_FRAMES) {
      commit(); // SQLite cannot checkpoint inside a transaction.
      connection.busyTimeout(
          walFrames >= ResultCheckpointer.OVERSIZED_FRAMES
              ? ResultCheckpointer.READER_WAIT
              : Duration.ZERO);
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
