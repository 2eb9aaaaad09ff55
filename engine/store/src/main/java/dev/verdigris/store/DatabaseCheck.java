package dev.verdigris.store;

import dev.verdigris.crr.check.CheckProgress;
import dev.verdigris.crr.check.CheckReport;
import dev.verdigris.crr.check.Checker;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.SqliteException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Checks a database file, whether a node runs on it or not: it reads one snapshot, and hinders
/// nobody but the log, which cannot shrink meanwhile.
public final class DatabaseCheck {
  private DatabaseCheck() {}

  /// On a platform thread.
  ///
  /// @throws IllegalStateException if the file is no database of ours
  /// @throws dev.verdigris.sqlite.SqliteException if it cannot be read
  public static CheckReport run(Path file, CheckProgress progress) {
    return read(file, connection -> Checker.check(connection, progress));
  }

  /// Has `work` read a database file, whether a node runs on it or not, and even if the disk can
  /// only be read.
  static <T extends @Nullable Object> T read(Path file, Function<Connection, T> work) {
    try (Connection connection = Connections.reader(file, ReplicaConfig.CACHE_KIB_DEFAULT)) {
      return work.apply(connection);
    } catch (SqliteException e) {
      // Where nothing can be written, SQLite cannot make the index by which it reads the
      // write-ahead log; without a log there is no need for one.
      boolean hasLog = Files.exists(file.resolveSibling(file.getFileName() + "-wal"));
      if (e.code() != ResultCode.CANTOPEN || hasLog || !Files.isRegularFile(file)) {
        throw e;
      }
    }
    return readStill(file, work);
  }

  /// As [#read], for work that takes no time: of a file that nobody has open it leaves nothing
  /// beside it.
  static <T extends @Nullable Object> T glance(Path file, Function<Connection, T> work) {
    return Files.exists(file.resolveSibling(file.getFileName() + "-wal"))
        ? read(file, work)
        : readStill(file, work);
  }

  private static <T extends @Nullable Object> T readStill(Path file, Function<Connection, T> work) {
    try (Connection connection = Connections.ofReadOnlyDisk(file)) {
      return work.apply(connection);
    }
  }
}
