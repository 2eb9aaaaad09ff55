package dev.verdigris.live;

import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.sqlite.Checkpoint;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;

/// The database that stores the results of all live queries.
///
/// All queries share one database, so that one commit covers every result that a transaction
/// affects. A row's `key` is a hash of its identity, and `cells` holds its values as they are sent, and its sort key.
/// A query that is not `complete` has not been published to any client, unless it has changes: then
/// its rows still include [some that those have deleted][ResultWriter#commitChanges]. `last_change` and
/// `last_row` are the highest IDs assigned when changes were last pruned; the tables may contain
/// higher ones. The newest changes may be only in the [ChangeJournal].
final class ResultTables {
  private static final System.Logger LOG = System.getLogger(LiveQueries.class.getName());

  /// The file format version. Increment it when an older release could not read the file correctly.
  /// A file with a different version is reset.
  private static final long FORMAT = 2;

  /// The format without [SortKeys]. It is kept, because the evaluation at startup adds them.
  private static final long FORMAT_WITHOUT_KEYS = 1;

  private static final String CREATE =
      """
      CREATE TABLE query(id INTEGER PRIMARY KEY AUTOINCREMENT, uuid TEXT NOT NULL UNIQUE,
          sql TEXT NOT NULL, columns BLOB NOT NULL, complete INTEGER NOT NULL,
          last_change INTEGER NOT NULL, last_row INTEGER NOT NULL);
      CREATE TABLE row(query INTEGER NOT NULL, id INTEGER NOT NULL, key INTEGER NOT NULL,
          cells BLOB NOT NULL, PRIMARY KEY (query, id)) WITHOUT ROWID;
      CREATE INDEX row_key ON row(query, key);
      CREATE TABLE change(query INTEGER NOT NULL, id INTEGER NOT NULL, type INTEGER NOT NULL,
          row INTEGER NOT NULL, cells BLOB NOT NULL, PRIMARY KEY (query, id)) WITHOUT ROWID;
      """;

  /// The table of [SubscriptionIds]. Releases up to 0.4.0 ignore it, so it needs no other format.
  private static final String CREATE_SUBSCRIPTIONS =
      """
      CREATE TABLE IF NOT EXISTS subscription(uuid TEXT NOT NULL UNIQUE, query INTEGER NOT NULL,
          suspended_at INTEGER NOT NULL, durable INTEGER NOT NULL);
      CREATE INDEX IF NOT EXISTS subscription_query ON subscription(query);
      """;

  static final Duration BUSY_TIMEOUT = Duration.ofSeconds(5);
  private static final int CACHE_KIB_MIN = 16 * 1024;
  private static final int CACHE_KIB_MAX = 64 * 1024;

  /// About twice the size of a row's entry in the index.
  private static final int CACHE_BYTES_PER_ROW = 48;

  private static final int READER_CACHE_KIB = MemoryPlan.PROCESS.scaleCacheKib(2 * 1024);

  /// The `application_id` of a file that was closed cleanly and is fully on disk.
  private static final int CLOSED = 0;

  /// The `application_id` while version 0.1.0, which has no journal, has the file open. It is
  /// derived from the host's boot ID. Writes are not synced. They survive a process crash, and after
  /// a host crash the next start sees a different boot ID and knows that the file may be corrupt. On
  /// hosts without a boot ID, this equals [#CLOSED] and writes are synced.
  static final int BOOT = boot();

  /// The `application_id` while the file is open and incomplete without its journal. It differs
  /// from [#BOOT], so that version 0.1.0 discards such a file instead of reusing change IDs.
  private static final int OPEN = BOOT == CLOSED ? CLOSED : BOOT ^ 2;

  /// The `application_id` while the journal is unused and every commit is synced.
  /// Such a file is valid after any crash. Values derived from a boot ID are odd.
  private static final int SYNCED = 4;

  private ResultTables() {}

  private static int boot() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).hashCode() | 1;
    } catch (IOException _) {
      return CLOSED;
    }
  }

  static boolean syncsWrites() {
    return BOOT == CLOSED;
  }

  /// Returns whether the file is marked as one to which every change is synced.
  static boolean syncsChanges(Connection connection) {
    return queryLong(connection, "PRAGMA application_id") == SYNCED;
  }

  /// Estimates the disk space of a change. In a table without rowid, a row that exceeds a quarter
  /// of a page continues on overflow pages, which it does not share.
  static long changeBytes(long cellBytes) {
    return cellBytes <= 960 ? cellBytes + 32 : 1024 + Math.ceilDiv(cellBytes, 4096) * 4096;
  }

  /// Returns the size of the writer's page cache for this many rows in all results. The index is
  /// ordered by a hash, so a bulk change would read and write a page for each row if it did not fit.
  static int cacheKib(long rows) {
    return MemoryPlan.PROCESS.scaleCacheKib(
        Math.clamp(rows * CACHE_BYTES_PER_ROW / 1024, CACHE_KIB_MIN, CACHE_KIB_MAX));
  }

  static Path file(Path directory) {
    return directory.resolve("live.db");
  }

  /// Ensures that a readable database exists. One that may be corrupt is discarded with its
  /// subscriptions, and its clients must subscribe again from the start.
  static void prepare(Path directory) {
    try (Connection connection = writer(directory)) {
      long state = queryLong(connection, "PRAGMA application_id");
      if (state == CLOSED
          || state == SYNCED
          || state == BOOT
          || state == OPEN && ChangeJournal.isIntact(directory)) {
        ChangeJournal.prepare(directory);
        mark(connection, state == SYNCED ? SYNCED : OPEN);
        connection.exec(CREATE_SUBSCRIPTIONS);
        connection.exec(
            "SELECT (SELECT count(*) FROM query), "
                + "(SELECT max(query) FROM row), (SELECT max(query) FROM change)");
        return;
      }
      LOG.log(
          System.Logger.Level.WARNING,
          state == OPEN
              ? "discarded the stored live query results because their journal is missing or"
                  + " corrupt"
              : "discarded the stored live query results because the host went down while they were"
                  + " open");
    } catch (SqliteException failure) {
      if (failure.isDiskError() || failure.isBusy()) {
        throw failure;
      }
      LOG.log(
          System.Logger.Level.ERROR,
          "discarded the stored live query results because they are unreadable",
          failure);
    }
    try {
      remove(directory);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete the stored live query results", e);
    }
    prepare(directory);
  }

  private static void remove(Path directory) throws IOException {
    for (Path file : files(directory)) {
      Files.deleteIfExists(file);
    }
  }

  /// The database is moved last, because its presence marks the move as complete.
  static void move(Path from, Path to) throws IOException {
    if (!Files.exists(file(from)) || Files.exists(file(to))) {
      return;
    }
    Files.createDirectories(to);
    for (Path file : files(from).reversed()) {
      if (Files.exists(file)) {
        Files.move(file, to.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  private static List<Path> files(Path directory) {
    Path database = file(directory);
    return List.of(
        database,
        Path.of(database + "-wal"),
        Path.of(database + "-shm"),
        ChangeJournal.file(directory));
  }

  /// Syncs the database to disk and marks it as closed cleanly. Must be called last. A synced
  /// file keeps its mark, so that it survives a power failure at any point of the next start.
  static void close(Path directory) {
    try (Connection connection = writer(directory)) {
      mark(connection, syncsChanges(connection) ? SYNCED : CLOSED);
    }
  }

  /// Starts or stops syncing the commits of a writer, and marks the file accordingly. No other
  /// connection may be running a checkpoint.
  ///
  /// A file that is marked as synced must have no unsynced page. The switch therefore passes through
  /// a state in which the whole file is on disk, but would be discarded after a power failure.
  ///
  /// @return false if readers have prevented the switch. The writer then syncs its commits
  static boolean trySetSynced(Connection writer, boolean isSynced) {
    if (!mark(writer, OPEN)) {
      return false;
    }
    if (isSynced) {
      writer.exec("PRAGMA application_id = " + SYNCED);
    }
    setSynchronous(writer, isSynced);
    return true;
  }

  static void setSynchronous(Connection connection, boolean syncsChanges) {
    connection.exec(
        "PRAGMA synchronous = " + (syncsChanges ? "FULL" : syncsWrites() ? "NORMAL" : "OFF"));
  }

  /// Records the state.
  ///
  /// @return whether it and all earlier writes are durable in the main database file
  private static boolean mark(Connection connection, int state) {
    setSynchronous(connection, true);
    connection.exec("PRAGMA application_id = " + state);
    return connection.checkpoint(Checkpoint.Mode.TRUNCATE).complete();
  }

  static Connection writer(Path directory) {
    Connection connection = Connection.open(file(directory), OpenMode.READ_WRITE_CREATE);
    try {
      connection.busyTimeout(BUSY_TIMEOUT);
      setSynchronous(connection, syncsChanges(connection));
      connection.exec("PRAGMA journal_mode = WAL"); // For a new file, [#mark] makes this durable.
      connection.exec("PRAGMA wal_autocheckpoint = 0"); // See [ResultCheckpointer].
      connection.exec("PRAGMA journal_size_limit = " + ResultCheckpointer.WAL_FILE_BYTES);
      connection.exec("PRAGMA cache_size = -" + cacheKib(0));
      long format = queryLong(connection, "PRAGMA user_version");
      if (format == FORMAT_WITHOUT_KEYS) {
        connection.exec("PRAGMA user_version = " + FORMAT);
      } else if (format != FORMAT) {
        create(connection, format != 0);
      }
      return connection;
    } catch (Throwable e) {
      connection.close();
      throw e;
    }
  }

  private static long queryLong(Connection connection, String query) {
    try (Statement row = connection.prepare(query)) {
      row.step();
      return row.columnLong(0);
    }
  }

  private static void create(Connection connection, boolean dropExisting) {
    connection.exec("BEGIN IMMEDIATE");
    if (dropExisting) {
      connection.exec(
          "DROP TABLE IF EXISTS query; DROP TABLE IF EXISTS subscription;"
              + "DROP TABLE IF EXISTS row; DROP TABLE IF EXISTS change");
    }
    connection.exec(CREATE);
    connection.exec("PRAGMA user_version = " + FORMAT);
    connection.exec("COMMIT");
  }

  /// Opens a read-only connection. [#writer] must have opened the database before.
  static Connection reader(Path directory) {
    Connection connection = Connection.open(file(directory), OpenMode.READ_ONLY);
    connection.busyTimeout(BUSY_TIMEOUT);
    connection.exec("PRAGMA cache_size = -" + READER_CACHE_KIB);
    return connection;
  }
}
