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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Writes results and their changes to the results database, in batches. Guarded by the engine's
/// lock.
///
/// Row changes and published changes are buffered, and the latter are also appended to the
/// [ChangeJournal]. Any other write applies the buffer first and begins a transaction, which
/// [#commit] ends. Writes that no client can see yet are only [staged][#stage]: they join the next
/// commit, because each commit may wait for the disk.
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

  /// From this number of deleted rows, [#commitChanges] leaves them to a second commit.
  static final int POSTPONED_DELETES_MIN = 1_024;

  private record BufferedRow(long query, RowChange change) {}

  private record BufferedChange(long query, long id, RowChange change) {}

  private record RowKey(long query, long key) {}

  private final Connection connection;
  private final PreparedStatements sql;
  private final ResultRows rows;
  private final ChangeJournal journal;

  private final List<BufferedRow> bufferedRows = new ArrayList<>();
  private final List<BufferedChange> bufferedChanges = new ArrayList<>();

  /// The last of [#bufferedRows] for each key.
  private final Map<RowKey, RowChange> lastByKey = new HashMap<>();

  /// The queries that have buffered or uncommitted changes.
  private final Set<LiveQuery> uncommitted = new HashSet<>();

  /// The deletes that are in the history, but whose rows still exist, by query.
  private final Map<Long, List<RowChange>> postponedDeletes = new HashMap<>();

  private boolean syncsChanges;

  /// Whether the last [#setSyncsChanges] is incomplete.
  private boolean isSwitching;

  private boolean hasUnjournaledChanges;
  private boolean inTransaction;
  private boolean hasDueWrites;
  private int cacheKib = ResultTables.cacheKib(0);
  private int walFrames;
  private int nextCheckpointFrames = ResultCheckpointer.CHECKPOINT_FRAMES;
  private boolean isCheckpointing;

  ResultWriter(Path directory) {
    journal = ChangeJournal.open(directory);
    connection = ResultTables.writer(directory);
    syncsChanges = ResultTables.syncsChanges(connection);
    connection.afterCommit(this::onCommit);
    sql = new PreparedStatements(connection);
    rows = new ResultRows(sql);
  }

  /// Returns the changes that a crash has left in the journal. The next [#commit] removes them.
  List<ChangeJournal.Entry> journalEntries() {
    return journal.entries();
  }

  /// Applies one of the [#journalEntries].
  void replay(long query, ChangeJournal.Entry entry) {
    changeRow(query, entry.change());
    bufferedChanges.add(new BufferedChange(query, entry.id(), entry.change()));
  }

  /// @return the query's number, which is never reused
  long create(UUID id, String query, byte[] columns) {
    stage(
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

  /// Returns the cells of a row, or null if the row does not exist.
  byte @Nullable [] cells(long query, long row) {
    applyAll();
    return rows.cells(query, row);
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
    if (postponedDeletes.containsKey(query)) {
      applyAll();
    }
    return rows.find(query, key, cells);
  }

  /// Must precede [#findUnique], which does not see buffered changes.
  void beginBulk(long query) {
    if (postponedDeletes.containsKey(query)) {
      applyAll();
    } else {
      applyBuffers();
    }
  }

  /// See [ResultRows#findUnique].
  long findUnique(long query, long key) {
    return rows.findUnique(query, key);
  }

  /// Writes changes of different rows to the current transaction, without buffering them.
  ///
  /// @param mayPostponeDeletes whether the caller will add the changes to the history
  void changeRows(long query, List<RowChange> changes, boolean mayPostponeDeletes) {
    beginBulk(query);
    var inserted = new ArrayList<RowChange>();
    var deleted = new ArrayList<RowChange>();
    for (RowChange change : changes) {
      switch (change.type()) {
        case INSERT -> inserted.add(change);
        case UPDATE -> rows.apply(query, change);
        case DELETE -> deleted.add(change);
      }
    }
    rows.insert(query, inserted);
    if (mayPostponeDeletes && deleted.size() >= POSTPONED_DELETES_MIN) {
      postponedDeletes.put(query, deleted);
    } else {
      deleted.forEach(change -> rows.apply(query, change));
    }
  }

  /// Adds changes with consecutive IDs to the history of a query. They may be published once they
  /// are [recoverable][#isRecoverable].
  void appendChanges(LiveQuery query, long firstId, List<RowChange> changes) {
    if (changes.isEmpty()) {
      return;
    }
    uncommitted.add(query);
    if (changes.size() >= BATCH_CHANGES) {
      applyBuffers();
      rows.addToHistory(query.number(), firstId, changes);
      hasUnjournaledChanges = true;
      return;
    }
    long id = firstId;
    for (RowChange change : changes) {
      bufferedChanges.add(new BufferedChange(query.number(), id, change));
      hasUnjournaledChanges =
          hasUnjournaledChanges || syncsChanges || !journal.append(query.id(), id, change);
      id++;
    }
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

  /// Returns a statement that runs in the current transaction, whose commit is then due.
  Statement write(String text) {
    hasDueWrites = true;
    return stage(text);
  }

  /// Returns a statement that runs in the current transaction, without making its commit due.
  Statement stage(String text) {
    applyAll();
    return sql.get(text);
  }

  /// Begins a transaction if none is open, and writes the buffered rows and changes to it, without
  /// making its commit due.
  void applyBuffers() {
    if (!inTransaction) {
      sql.control("BEGIN IMMEDIATE");
      inTransaction = true;
    }
    for (BufferedRow row : bufferedRows) {
      rows.apply(row.query(), row.change());
      lastByKey.remove(new RowKey(row.query(), row.change().key()));
    }
    bufferedRows.clear();
    for (BufferedChange change : bufferedChanges) {
      rows.addToHistory(change.query(), change.id(), List.of(change.change()));
    }
    bufferedChanges.clear();
  }

  private void applyAll() {
    applyBuffers();
    postponedDeletes.forEach((query, deleted) -> {
      deleted.forEach(change -> rows.apply(query, change));
      setComplete(query, true);
      hasDueWrites = true;
    });
    postponedDeletes.clear();
  }

  private void setComplete(long query, boolean isComplete) {
    sql.get("UPDATE query SET complete = ?2 WHERE id = ?1")
        .bindLong(1, query)
        .bindLong(2, isComplete ? 1 : 0)
        .run();
  }

  /// Adapts the page cache to the number of rows in all results.
  void resizeCache(long rowCount) {
    int wanted = ResultTables.cacheKib(rowCount);
    if (wanted != cacheKib) {
      cacheKib = wanted;
      connection.exec("PRAGMA cache_size = -" + wanted);
    }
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

  /// Returns whether a write must be committed or the batch is full.
  boolean isCommitDue() {
    return hasDueWrites
        || hasUnjournaledChanges
        || !postponedDeletes.isEmpty()
        || bufferedRows.size() >= BATCH_CHANGES
        || journal.length() >= BATCH_BYTES;
  }

  /// Commits all writes, including the buffered ones.
  void commit() {
    if (inTransaction || !bufferedRows.isEmpty() || !postponedDeletes.isEmpty()) {
      applyAll();
      endTransaction();
    }
  }

  /// Commits enough to make the appended changes [recoverable][#isRecoverable].
  ///
  /// Deleting many rows is a large part of what subscribers would wait for, and the history already
  /// lists them. They are left to the next [#commit], which is then due. Until then their queries
  /// are marked as incomplete.
  void commitChanges() {
    applyBuffers();
    postponedDeletes.keySet().forEach(query -> setComplete(query, false));
    endTransaction();
  }

  private void endTransaction() {
    sql.control("COMMIT");
    inTransaction = false;
    hasDueWrites = false;
    journal.clear();
    hasUnjournaledChanges = false;
    uncommitted.forEach(LiveQuery::markCommitted);
    uncommitted.clear();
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
