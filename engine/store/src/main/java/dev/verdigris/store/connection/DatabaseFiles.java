package dev.verdigris.store.connection;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ReplicaConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads, copies and rewrites database files without opening them as a replica. Call these methods
/// on a platform thread.
public final class DatabaseFiles {
  /// The page cache size while a whole file is rewritten.
  private static final int REWRITE_CACHE_KIB = MemoryPlan.PROCESS.scaleCacheKib(64 * 1024);

  /// A copy fills one cache for each of its two files, and visits most pages only once.
  private static final int COPY_CACHE_KIB = MemoryPlan.PROCESS.scaleCacheKib(2 * 1024);

  private DatabaseFiles() {}

  /// Runs `work` on a read-only connection. A node may be running on the file, and the file system
  /// may be read-only.
  public static <T extends @Nullable Object> T read(Path file, Function<Connection, T> work) {
    try (Connection connection = Connections.reader(file, ReplicaConfig.CACHE_KIB_DEFAULT)) {
      return work.apply(connection);
    } catch (SqliteException e) {
      // On a read-only file system, SQLite cannot create the WAL index. A file without a
      // write-ahead log does not need one.
      if (e.code() != ResultCode.CANTOPEN || hasWal(file) || !Files.isRegularFile(file)) {
        throw e;
      }
    }
    return readImmutable(file, work);
  }

  /// Like [#read], for very short work. If the database is not open elsewhere, this leaves no
  /// `-wal` or `-shm` file behind.
  public static <T extends @Nullable Object> T peek(Path file, Function<Connection, T> work) {
    return hasWal(file) ? read(file, work) : readImmutable(file, work);
  }

  private static boolean hasWal(Path file) {
    return Files.exists(file.resolveSibling(file.getFileName() + "-wal"));
  }

  private static <T extends @Nullable Object> T readImmutable(
      Path file, Function<Connection, T> work) {
    try (Connection connection = Connections.immutableReader(file)) {
      return work.apply(connection);
    }
  }

  /// Writes a consistent copy of a database, which may be in use, and syncs it to disk.
  public static void copy(Path database, Path target, BooleanSupplier shouldStop) {
    copy(database, target, "FULL", shouldStop);
  }

  /// Like [#copy], for a temporary file that need not survive a crash.
  public static void copyWithoutSync(Path database, Path target, BooleanSupplier shouldStop) {
    copy(database, target, "OFF", shouldStop);
  }

  private static void copy(
      Path database, Path target, String synchronous, BooleanSupplier shouldStop) {
    read(
        database,
        connection -> {
          connection.exec("PRAGMA query_only = OFF"); // It would prevent writing the copy.
          connection.exec("PRAGMA synchronous = " + synchronous);
          Connections.setCacheSize(connection, COPY_CACHE_KIB);
          connection.stopWhen(shouldStop);
          try (Statement copy = connection.prepare("VACUUM INTO ?1")) {
            copy.bindText(1, target.toString()).run();
          }
          return true;
        });
  }

  /// Makes bulk changes to a file in place, without a journal. Leaves no write-ahead log.
  public static void rewrite(
      Path file, BooleanSupplier shouldStop, BiConsumer<EngineSql, Tables> work) {
    try (Connection connection = Connection.open(file, OpenMode.READ_WRITE);
        var sql = new EngineSql(connection)) {
      connection.exec(
          "PRAGMA journal_mode = DELETE; PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF;"
              + " PRAGMA locking_mode = EXCLUSIVE; PRAGMA cache_size = -"
              + REWRITE_CACHE_KIB);
      connection.stopWhen(shouldStop);
      connection.exec("BEGIN IMMEDIATE");
      var tables = new Tables(sql);
      tables.refresh();
      work.accept(sql, tables);
      connection.exec("COMMIT");
    }
  }
}
