package dev.verdigris.importer;

import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.SqliteException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Records how far an import has come, so that it can continue after its process was killed.
///
/// The record consists of named counters and the notes. It is stored in a second database, which is
/// attached to the new one, so both commit atomically. A transaction is open at all times until
/// [#finish].
final class ImportCheckpoint {
  /// The name under which the second database is attached.
  static final String SCHEMA = "progress";

  /// The work between two commits, which takes about a second.
  private static final long COMMIT_BYTES = 32L << 20;

  /// The cost of a row, in addition to its size.
  private static final long ROW_BYTES = 256;

  private static final String CREATE =
      """
      CREATE TABLE IF NOT EXISTS progress.import_source(fingerprint TEXT, owner BLOB);
      CREATE TABLE IF NOT EXISTS progress.import_counter(name TEXT PRIMARY KEY, value INTEGER);
      CREATE TABLE IF NOT EXISTS progress.import_note(note TEXT);
      """;

  private final Connection target;
  private final List<String> notes;
  private final Map<String, Long> counters = new HashMap<>();
  private final ActorId owner;
  private final boolean isResumed;
  private long uncommittedBytes;
  private boolean isLarge;

  /// Attaches the record, and loads it unless it is new.
  ///
  /// @param fingerprint identifies the source and the options
  /// @param ownerIfNew the owner of the new database, unless an earlier attempt has chosen one
  /// @param notes saved with each commit
  ImportCheckpoint(
      Connection target, Path file, String fingerprint, ActorId ownerIfNew, List<String> notes) {
    this.target = target;
    this.notes = notes;
    run("ATTACH ?1 AS " + SCHEMA, file.toString());
    target.exec("PRAGMA progress.synchronous = FULL; BEGIN;" + CREATE);
    List<ActorId> stored =
        target
            .query("SELECT owner FROM progress.import_source")
            .map(row -> ActorId.ofBytes(row.requireBlob(0)));
    isResumed = !stored.isEmpty();
    isLarge = isResumed;
    owner = isResumed ? stored.getFirst() : ownerIfNew;
    if (isResumed) {
      target
          .query("SELECT name, value FROM progress.import_counter")
          .forEach(row -> counters.put(row.requireText(0), row.columnLong(1)));
    } else {
      run("INSERT INTO progress.import_source VALUES (?1, ?2)", fingerprint, owner.toBytes());
    }
  }

  /// Returns whether `file` is the record of an import with this fingerprint.
  static boolean canResume(Path file, String fingerprint) {
    if (!Files.exists(file)) {
      return false;
    }
    try (Connection record = Connection.open(file, OpenMode.READ_WRITE)) {
      return Objects.equals(
          fingerprint, record.query("SELECT fingerprint FROM import_source").text());
    } catch (SqliteException _) { // The earlier attempt committed nothing.
      return false;
    }
  }

  ActorId owner() {
    return owner;
  }

  /// Replaces the notes with those of the earlier attempt, if there was one.
  void restoreNotes() {
    if (isResumed) {
      notes.clear();
      notes.addAll(target.query("SELECT note FROM progress.import_note ORDER BY rowid").texts());
    }
  }

  long get(String counter) {
    return counters.getOrDefault(counter, 0L);
  }

  void set(String counter, long value) {
    counters.put(counter, value);
  }

  /// @return the new value
  long increment(String counter) {
    return counters.merge(counter, 1L, Long::sum);
  }

  /// Runs a step, unless an earlier attempt has completed it.
  void once(String step, Runnable work) {
    String counter = "done " + step;
    if (get(counter) == 0) {
      work.run();
      set(counter, 1);
      if (isLarge || isCommitDue()) {
        commit();
      }
    }
  }

  void countWork(long rowBytes) {
    uncommittedBytes += ROW_BYTES + rowBytes;
  }

  boolean isCommitDue() {
    return uncommittedBytes >= COMMIT_BYTES;
  }

  /// Commits the work so far. The counters must describe it exactly.
  void commit() {
    finish();
    target.exec("BEGIN");
    uncommittedBytes = 0;
    isLarge = true;
  }

  /// Commits without beginning another transaction.
  void finish() {
    counters.forEach(
        (name, value) -> run("REPLACE INTO progress.import_counter VALUES (?1, ?2)", name, value));
    target.exec("DELETE FROM progress.import_note");
    notes.forEach(note -> run("INSERT INTO progress.import_note VALUES (?1)", note));
    target.exec("COMMIT");
  }

  private void run(String sql, Object... parameters) {
    target.query(sql, parameters).forEach(_ -> {});
  }
}
