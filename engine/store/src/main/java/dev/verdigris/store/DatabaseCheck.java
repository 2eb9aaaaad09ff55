package dev.verdigris.store;

import dev.verdigris.crr.check.CheckProgress;
import dev.verdigris.crr.check.CheckReport;
import dev.verdigris.crr.check.Checker;
import dev.verdigris.store.connection.DatabaseFiles;
import java.nio.file.Path;

/// Checks a database file, whether a node runs on it or not: it reads one snapshot, and hinders
/// nobody but the log, which cannot shrink meanwhile.
public final class DatabaseCheck {
  private DatabaseCheck() {}

  /// On a platform thread.
  ///
  /// @throws IllegalStateException if the file is no database of ours
  /// @throws dev.verdigris.sqlite.SqliteException if it cannot be read
  public static CheckReport run(Path file, CheckProgress progress) {
    return DatabaseFiles.read(file, connection -> Checker.check(connection, progress));
  }
}
