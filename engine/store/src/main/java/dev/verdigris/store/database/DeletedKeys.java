package dev.verdigris.store.database;

import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.reader.ReadService;
import dev.verdigris.store.replica.DeletedKeyTable;
import dev.verdigris.store.writer.Writer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// Keeps the last value of each key that is deleted from the KV table, by a client or by a merge, so
/// that the deletion can be undone. Thread-safe.
///
/// The values are in the [DeletedKeyTable], which no backup or snapshot has.
public final class DeletedKeys {
  public static final Duration RETENTION_DEFAULT = Duration.ofDays(7);
  public static final Duration RETENTION_MAX = Duration.ofDays(30);

  /// [#prune] removes the oldest entries beyond this size.
  static final long BYTES_MAX = 32 << 20;

  /// Pruning stops below the limit by up to the size of one entry.
  private static final long FULL_BYTES_MIN = BYTES_MAX - (1 << 20);

  /// The space of the [ProtectedRecords] that map a key to the time until which its values are erased.
  private static final String ERASURES = "erased_keys";

  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(30);
  private static final String NAME = DeletedKeyTable.NAME;

  /// An entry counts 256 bytes besides its key and value, which also limits their number.
  private static final String ENTRY_BYTES = "256 + octet_length(key) + octet_length(value)";

  /// `LIMIT` keeps SQLite from flattening the subquery, and sorting the values with it.
  private static final String EXPIRED =
      """
      SELECT id FROM (
        SELECT id, deleted_at, sum(bytes) OVER (ORDER BY deleted_at DESC, id DESC) AS total FROM (
          SELECT rowid AS id, deleted_at, %s AS bytes FROM %s LIMIT -1))
      WHERE deleted_at < ?1 OR total > %d
      """
          .formatted(ENTRY_BYTES, NAME, BYTES_MAX);

  private final Store store;
  private final Writer writer;
  private final ReadService reads;

  /// @param deletedAt when this node applied the deletion, to the second
  public record Entry(String key, Instant deletedAt) {}

  DeletedKeys(Store store, Writer writer, ReadService reads) {
    this.store = store;
    this.writer = writer;
    this.reads = reads;
  }

  /// Records deletions from now until the store closes. Idempotent.
  public void startRecording() {
    writer.runLocal(DeletedKeyTable::startRecording);
  }

  /// Removes all entries, and records no further deletions. Idempotent.
  public void stopRecording() {
    writer.runLocal(DeletedKeyTable::stopRecording);
  }

  /// Returns the deleted keys with a prefix that do not exist now, oldest deletion first.
  public List<Entry> list(String prefix) {
    String query =
        """
        SELECT key, deleted_at FROM %s
        WHERE key BETWEEN ?1 AND ?1 || x'ff' AND key NOT IN (SELECT key FROM %s) ORDER BY 2, 1
        """
            .formatted(NAME, DeletedKeyTable.KV);
    return reads.readInternal(reader ->
        reader
            .connection()
            .query(query, prefix)
            .map(row -> new Entry(row.requireText(0), Instant.ofEpochSecond(row.columnLong(1)))));
  }

  /// Returns the time of the oldest entry if the record is at its size limit. Other keys that were
  /// deleted at that time may then be gone.
  public Optional<Instant> oldestTimeIfFull() {
    String query =
        "SELECT min(deleted_at) FROM %s HAVING sum(%s) > ?1".formatted(NAME, ENTRY_BYTES);
    return reads.readInternal(reader ->
        Optional.ofNullable(
            reader
                .connection()
                .query(query, FULL_BYTES_MIN)
                .first(row -> Instant.ofEpochSecond(row.columnLong(0)))));
  }

  /// Writes keys again in one replicated transaction, unless they exist.
  ///
  /// @return those that were written
  public List<Entry> recover(List<Entry> entries) {
    var written = new ArrayList<Entry>();
    store.transactUngrouped(
        Deadline.after(WRITE_TIMEOUT),
        session -> {
          try (Connection reader = store.openReader()) {
            for (Entry each : entries) {
              if (recover(reader, session, each.key())) {
                written.add(each);
              }
            }
          }
          return true;
        });
    return written;
  }

  private boolean recover(Connection reader, LocalSession session, String key) {
    List<SqlValue> values =
        reader
            .query("SELECT key, value, flags FROM " + NAME + " WHERE key = ?1", key)
            .first(row -> SqlValues.read(row, 0, 3));
    if (values == null) {
      return false;
    }
    try (Statement insert =
        session.prepare(
            "INSERT OR IGNORE INTO "
                + DeletedKeyTable.KV
                + " (key, value, flags) VALUES (?, ?, ?)")) {
      SqlValues.bind(insert, 1, values);
      insert.run();
    }
    return session.changes() > 0;
  }

  /// Erases the kept value and the discarded writes of a deleted key on this node, and writes a
  /// replicated record, with which [#applyErasures] does the same on the others. Later values are not affected.
  ///
  /// @throws IllegalArgumentException if the key exists, or this node has no record of it
  public void erase(String key, Instant now) {
    Instant until =
        writer.callLocal(
            Deadline.after(WRITE_TIMEOUT),
            replica -> DeletedKeyTable.erasureTime(replica, key, now));
    Instant oldest = now.minus(RETENTION_MAX);
    store
        .protectedRecords()
        .update(
            ERASURES,
            records -> {
              records.values().removeIf(time -> Instant.parse(time).isBefore(oldest));
              records.put(key, until.toString());
            });
    applyErasures();
  }

  /// Removes the values that any node has [erased][#erase].
  public void applyErasures() {
    var erasures = new TreeMap<String, Instant>();
    store
        .protectedRecords()
        .read(ERASURES)
        .forEach((key, time) -> erasures.put(key, Instant.parse(time)));
    if (!erasures.isEmpty()) {
      writer.runLocal(replica -> DeletedKeyTable.erase(replica, erasures));
    }
  }

  /// Removes the entries beyond the retention or the size limit.
  public void prune(Instant now, Duration retention) {
    long before = now.minus(retention).getEpochSecond();
    if (reads.readInternal(reader -> reader.connection().query(EXPIRED, before).exist())) {
      writer.runLocal(
          replica -> replica.writeLocalState(connection -> deleteExpired(connection, before)));
    }
  }

  /// Removes the record from a copy of the database, and overwrites its pages. A backup would keep
  /// the values beyond their retention, and a node of 0.6.0 would show them to its clients.
  static void eraseIn(Connection copy) {
    copy.exec(
        "PRAGMA secure_delete = ON; DROP TABLE IF EXISTS " + NAME + "; PRAGMA secure_delete = OFF");
  }

  private static void deleteExpired(Connection connection, long beforeUnixSeconds) {
    try (Statement delete =
        connection.prepare("DELETE FROM " + NAME + " WHERE rowid IN (" + EXPIRED + ")")) {
      delete.bindLong(1, beforeUnixSeconds).run();
    }
  }
}
