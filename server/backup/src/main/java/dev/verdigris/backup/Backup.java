package dev.verdigris.backup;

import dev.verdigris.crr.check.Finding;
import dev.verdigris.node.storage.BackupProgress;
import dev.verdigris.node.storage.BackupRefused;
import dev.verdigris.node.storage.DatabaseFiles;
import dev.verdigris.node.storage.StagingDirectory;
import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.SnapshotFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Creates a snapshot of a node's database: a single file without an actor ID, from which any
/// number of nodes can start.
///
/// The copy reads one consistent state and blocks neither readers nor writers. However, the
/// write-ahead log cannot shrink until the copy is complete.
public final class Backup {
  private static final long REPORT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long MIB = 1 << 20;

  /// Suffixes of files that must not exist next to the target, because SQLite would apply them to
  /// the new file.
  private static final List<String> SIDE_FILES = List.of("-wal", "-journal");

  static final String INTERRUPTED = "the backup was interrupted and its partial data was removed";

  /// Suffixes of the files that SQLite and the node keep next to a database.
  private static final List<String> OF_DATABASE =
      List.of("-wal", "-shm", "-journal", "-lock", "-vacuum");

  private Backup() {}

  /// Specifies whether a snapshot keeps the cluster's CRDT metadata.
  public enum Clocks {
    /// Keeps the metadata. Nodes that start from the snapshot stay in the same cluster.
    KEEP,
    /// Resets the metadata. The snapshot starts a new cluster with all rows.
    RESET
  }

  /// Writes a snapshot to a file.
  ///
  /// @param replace whether an existing file may be overwritten
  /// @param stop polled frequently; the backup is cancelled once it returns true
  /// @return the problems that the database check found in the snapshot, which the node's database
  ///     also has
  /// @throws BackupRefused if the backup is not possible; no file was created or replaced
  /// @throws IOException if a file could not be written; no file was created or replaced
  public static List<Finding> run(
      Path database,
      Path to,
      boolean replace,
      Clocks clocks,
      BackupProgress progress,
      BooleanSupplier stop)
      throws IOException {
    Path target = Files.exists(to) ? to.toRealPath() : to; // preserves a symbolic link
    requireFree(database, target, replace);
    Path folder = target.toAbsolutePath().getParent();
    if (folder != null) {
      Files.createDirectories(folder);
    }
    try (StagingDirectory workplace = StagingDirectory.beside(target, ".partial")) {
      Path made = workplace.file("snapshot.db");
      List<Finding> findings = make(database, made, clocks, progress, stop);
      requireFree(database, target, replace);
      workplace.publish(made);
      return findings;
    }
  }

  /// Creates and verifies a snapshot at a path that the caller owns. After a failure, the caller
  /// must delete any partial file.
  static List<Finding> make(
      Path database, Path made, Clocks clocks, BackupProgress progress, BooleanSupplier stop)
      throws IOException {
    long all = Files.size(database) + siblingOf(database, "-wal").toFile().length();
    var told =
        new BooleanSupplier() {
          private long nanos = System.nanoTime();

          @Override
          public boolean getAsBoolean() {
            long now = System.nanoTime();
            if (now - nanos >= REPORT_NANOS) {
              nanos = now;
              progress.at(
                  "MiB copied of at most " + "%,d".formatted(all / MIB + 1),
                  made.toFile().length() / MIB);
            }
            return stop.getAsBoolean();
          }
        };
    try {
      boolean isNodes = SnapshotFile.actor(database) != null;
      SnapshotFile.copy(database, made, told);
      progress.at("removing the actor ID", 0);
      if (clocks == Clocks.RESET) {
        SnapshotFile.beginAnew(made, stop);
      } else if (isNodes) {
        SnapshotFile.leaveIdentity(made, stop);
      }
    } catch (SqliteException e) {
      throw refused(database, e);
    } catch (IllegalStateException e) {
      throw new BackupRefused("cannot back up " + database + ": " + e.getMessage());
    }
    DatabaseFiles.copyPermissions(database, made);
    requireGoingOn(stop);
    return Snapshots.verify(
        made,
        "the copy of " + database,
        (stage, done) -> {
          requireGoingOn(stop);
          progress.at(stage, done);
        });
  }

  private static void requireGoingOn(BooleanSupplier stop) {
    if (stop.getAsBoolean()) {
      throw new BackupRefused(INTERRUPTED);
    }
  }

  private static BackupRefused refused(Path database, SqliteException e) {
    return new BackupRefused(
        e.isInterrupted()
            ? INTERRUPTED
            : "cannot back up "
                + database
                + ": "
                + e.message()
                + switch (e.code()) {
                  case ResultCode.FULL -> ". A backup needs as much disk space as the database";
                  case ResultCode.CORRUPT -> ". Run `verdigris db check` for details";
                  default -> "";
                });
  }

  private static Path siblingOf(Path file, String suffix) {
    return file.resolveSibling(file.getFileName() + suffix);
  }

  private static void requireFree(Path database, Path target, boolean replace) throws IOException {
    if (Files.isDirectory(target)) {
      throw new BackupRefused(
          target + " is a directory; specify a file, such as " + target.resolve("backup.db"));
    }
    Snapshots.requireReplaceable(target);
    if (Files.exists(target) && Files.isSameFile(database, target)) {
      throw new BackupRefused(target + " is the node's database itself; specify a different file");
    }
    for (String suffix : OF_DATABASE) {
      Path beside = siblingOf(database, suffix);
      if (target.toAbsolutePath().normalize().equals(beside.toAbsolutePath().normalize())) {
        throw new BackupRefused(
            target + " belongs to the node's database; specify a different file");
      }
    }
    if (Files.exists(target) && Files.size(target) > 0 && !replace) {
      throw new BackupRefused(
          target + " already exists; specify a different file, or use --force to overwrite it");
    }
    for (String suffix : SIDE_FILES) {
      Path beside = siblingOf(target, suffix);
      if (Files.exists(beside)) {
        throw new BackupRefused(
            target
                + " appears to be a database in use, because "
                + beside.getFileName()
                + " exists; specify a different file");
      }
    }
  }
}
