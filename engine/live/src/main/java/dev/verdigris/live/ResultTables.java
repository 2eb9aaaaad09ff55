package dev.verdigris.live;

import dev.verdigris.sqlite.Checkpoint;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// The database in which the results of all live queries are kept.
///
/// One for all, so that one commit does for whatever a transaction concerns. A row's `key` is a
/// hash of its identity; `cells` are the values as they are sent. Of a query that is not `complete`
/// nobody has heard yet. `last_change` and `last_row` say what was given out as of the last time
/// changes were removed; what is in the tables may be higher.
final class ResultTables {
  private static final System.Logger LOG = System.getLogger(LiveQueries.class.getName());

  /// Raised when an older program could not read the file rightly. Then all begins anew.
  private static final long FORMAT = 1;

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

  static final Duration BUSY_TIMEOUT = Duration.ofSeconds(5);
  private static final int CACHE_KIB = 16 * 1024;

  /// What the file says once all of it is on disk.
  private static final int CLOSED = 0;

  /// What it says while it is open. The disk is not waited for: if the process ends, all that was
  /// written is there, and if the host goes down, the next start sees another number and knows
  /// that the file may be damaged. Where hosts do not say when they were started, this is
  /// [#CLOSED] and the disk is waited for.
  private static final int BOOT = boot();

  private ResultTables() {}

  private static int boot() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).hashCode() | 1;
    } catch (IOException _) {
      return CLOSED;
    }
  }

  static boolean waitsForDisk() {
    return BOOT == CLOSED;
  }

  static Path file(Path directory) {
    return directory.resolve("live.db");
  }

  /// Makes sure that there is a database that can be read. One that may be damaged is given up:
  /// its subscriptions are gone, and clients that come back begin anew.
  static void prepare(Path directory) {
    try (Connection connection = writer(directory)) {
      long boot = number(connection, "PRAGMA application_id");
      if (boot == CLOSED || boot == BOOT) {
        mark(connection, BOOT);
        connection.exec(
            "SELECT (SELECT count(*) FROM query), "
                + "(SELECT max(query) FROM row), (SELECT max(query) FROM change)");
        return;
      }
      LOG.log(
          System.Logger.Level.WARNING,
          "live.results-given-up the host has gone down with" + " them open");
    } catch (SqliteException failure) {
      if (failure.isOfDisk() || failure.isBusy()) {
        throw failure;
      }
      LOG.log(System.Logger.Level.ERROR, "live.results-given-up", failure);
    }
    try {
      remove(directory);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot begin anew", e);
    }
    prepare(directory);
  }

  static void remove(Path directory) throws IOException {
    for (String end : List.of("", "-wal", "-shm")) {
      Files.deleteIfExists(Path.of(file(directory) + end));
    }
  }

  /// Makes all of it durable and notes that it is: to be called last.
  static void close(Path directory) {
    try (Connection connection = writer(directory)) {
      mark(connection, CLOSED);
    }
  }

  /// Durable in the file itself when this returns, as is all that was written before.
  private static void mark(Connection connection, int state) {
    connection.exec("PRAGMA synchronous = FULL");
    connection.exec("PRAGMA application_id = " + state);
    connection.checkpoint(Checkpoint.Mode.TRUNCATE);
  }

  static Connection writer(Path directory) {
    Connection connection = Connection.open(file(directory), OpenMode.READ_WRITE_CREATE);
    try {
      connection.busyTimeout(BUSY_TIMEOUT);
      connection.exec("PRAGMA synchronous = " + (waitsForDisk() ? "NORMAL" : "OFF"));
      connection.exec("PRAGMA journal_mode = WAL"); // of a new file: [#mark] makes it durable
      connection.exec("PRAGMA wal_autocheckpoint = 0"); // see [ResultLog]
      connection.exec("PRAGMA cache_size = -" + CACHE_KIB);
      long format = number(connection, "PRAGMA user_version");
      if (format != FORMAT) {
        create(connection, format != 0);
      }
      return connection;
    } catch (Throwable e) {
      connection.close();
      throw e;
    }
  }

  private static long number(Connection connection, String query) {
    try (Statement row = connection.prepare(query)) {
      row.step();
      return row.columnLong(0);
    }
  }

  private static void create(Connection connection, boolean anew) {
    connection.exec("BEGIN IMMEDIATE");
    if (anew) {
      connection.exec(
          "DROP TABLE IF EXISTS query;" + "DROP TABLE IF EXISTS row; DROP TABLE IF EXISTS change");
    }
    connection.exec(CREATE);
    connection.exec("PRAGMA user_version = " + FORMAT);
    connection.exec("COMMIT");
  }

  /// For what has been opened by [#writer] before.
  static Connection reader(Path directory) {
    Connection connection = Connection.open(file(directory), OpenMode.READ_ONLY);
    connection.busyTimeout(BUSY_TIMEOUT);
    return connection;
  }
}
