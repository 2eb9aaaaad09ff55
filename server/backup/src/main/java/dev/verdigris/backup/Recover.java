package dev.verdigris.backup;

import dev.verdigris.crr.types.IncompatibleDatabaseException;
import dev.verdigris.node.storage.BackupProgress;
import dev.verdigris.node.storage.BackupRejectedException;
import dev.verdigris.node.storage.StagingDirectory;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.database.SnapshotFile;
import dev.verdigris.store.database.TableRecovery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Prepares any file that [Restore] accepts for a [TableRecovery].
public final class Recover {
  private Recover() {}

  /// Verifies a backup and recovers rows from it. Must be called on a platform thread.
  ///
  /// @param database the node's database, next to which temporary files are created
  /// @throws BackupRejectedException if the backup is unusable; nothing was changed
  public static TableRecovery.Report run(
      Path backup, Path database, TableRecovery recovery, BackupProgress progress)
      throws IOException {
    // Opening and closing the node's own file here would release SQLite's locks on it.
    if (!Files.isRegularFile(backup) || !Files.isReadable(backup)) {
      throw new BackupRejectedException(
          "the node cannot read the backup "
              + backup
              + "; copy it to a directory such as "
              + database.toAbsolutePath().getParent()
              + ", and make it readable for the user that runs the node");
    }
    if (Files.isSameFile(backup, database)) {
      throw new BackupRejectedException(backup + " is the node's own database; specify a backup");
    }
    try (StagingDirectory staging = StagingDirectory.createFor(database, ".recovering")) {
      Path source = convertIfNeeded(backup, staging.file("imported.db"), progress);
      Snapshots.verify(source, "the backup " + backup, progress);
      progress.report("comparing rows", 0);
      return recovery.run(source, staging.file("differences.db"));
    } catch (SqliteException e) {
      throw new BackupRejectedException("cannot recover from " + backup + ": " + e.message());
    }
  }

  private static Path convertIfNeeded(Path backup, Path converted, BackupProgress progress)
      throws IOException {
    try {
      SnapshotFile.actor(backup);
      return backup;
    } catch (IncompatibleDatabaseException e) {
      if (!SnapshotFile.isCorrosionDatabase(backup)) {
        throw new BackupRejectedException(backup + " is not a backup: " + e.getMessage());
      }
    }
    Snapshots.importCorrosion(backup, converted, progress);
    return converted;
  }
}
