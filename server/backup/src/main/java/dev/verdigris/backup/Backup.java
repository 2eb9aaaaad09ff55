package dev.verdigris.backup;

import dev.verdigris.crr.types.Finding;
import dev.verdigris.node.storage.BackupProgress;
import dev.verdigris.node.storage.BackupRejectedException;
import dev.verdigris.node.storage.DatabaseFiles;
import dev.verdigris.node.storage.StagingDirectory;
import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.database.SnapshotFile;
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
  private static final long PROGRESS_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long MIB = 1 << 20;

  /// Suffixes of files that must not exist next to the target, because SQLite would apply them to
  /// the new file.
  private static final List<String> JOURNAL_SUFFIXES = List.of("-wal", "-journal");

  static final String INTERRUPTED = "the backup was interrupted and its partial data was removed";

  /// Suffixes of the files that SQLite and the node keep next to a database.
  private static final List<String> DATABASE_SIBLING_SUFFIXES =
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
  /// @throws BackupRejectedException if the backup is not possible; no file was created or replaced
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
    requireUsableTarget(database, target, replace);
    Path directory = target.toAbsolutePath().getParent();
    if (directory != null) {
      Files.createDirectories(directory);
    }
    try (StagingDirectory staging = StagingDirectory.createFor(target, ".partial")) {
      Path snapshot = staging.file("snapshot.db");
      List<Finding> findings = createVerified(database, snapshot, clocks, progress, stop);
      requireUsableTarget(database, target, replace);
      staging.publish(snapshot);
      return findings;
    }
  }

  /// Creates and verifies a snapshot at a path that the caller owns. After a failure, the caller
  /// must delete any partial file.
  static List<Finding> createVerified(
      Path database, Path snapshot, Clocks clocks, BackupProgress progress, BooleanSupplier stop)
      throws IOException {
    long maxBytes = Files.size(database) + siblingOf(database, "-wal").toFile().length();
    var progressReportingStop =
        new BooleanSupplier() {
          private long lastReportNanos = System.nanoTime();

          @Override
          public boolean getAsBoolean() {
            long now = System.nanoTime();
            if (now - lastReportNanos >= PROGRESS_INTERVAL_NANOS) {
              lastReportNanos = now;
              progress.report(
                  "MiB copied of at most " + "%,d".formatted(maxBytes / MIB + 1),
                  snapshot.toFile().length() / MIB);
            }
            return stop.getAsBoolean();
          }
        };
    try {
      boolean hasActor = SnapshotFile.actor(database) != null;
      SnapshotFile.copy(database, snapshot, progressReportingStop);
      progress.report("removing the actor ID", 0);
      if (clocks == Clocks.RESET) {
        SnapshotFile.resetForNewCluster(snapshot, stop);
      } else if (hasActor) {
        SnapshotFile.removeActorId(snapshot, stop);
      }
    } catch (SqliteException e) {
      throw backupFailure(database, e);
    } catch (IllegalStateException e) {
      throw new BackupRejectedException("cannot back up " + database + ": " + e.getMessage());
    }
    DatabaseFiles.copyPermissions(database, snapshot);
    throwIfCancelled(stop);
    return Snapshots.verify(
        snapshot,
        "the copy of " + database,
        (stage, done) -> {
          throwIfCancelled(stop);
          progress.report(stage, done);
        });
  }

  private static void throwIfCancelled(BooleanSupplier stop) {
    if (stop.getAsBoolean()) {
      throw new BackupRejectedException(INTERRUPTED);
    }
  }

  private static BackupRejectedException backupFailure(Path database, SqliteException e) {
    return new BackupRejectedException(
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

  private static void requireUsableTarget(Path database, Path target, boolean replace)
      throws IOException {
    if (Files.isDirectory(target)) {
      throw new BackupRejectedException(
          target + " is a directory; specify a file, such as " + target.resolve("backup.db"));
    }
    Snapshots.requireReplaceable(target);
    if (Files.exists(target) && Files.isSameFile(database, target)) {
      throw new BackupRejectedException(
          target + " is the node's database itself; specify a different file");
    }
    for (String suffix : DATABASE_SIBLING_SUFFIXES) {
      Path sibling = siblingOf(database, suffix);
      if (target.toAbsolutePath().normalize().equals(sibling.toAbsolutePath().normalize())) {
        throw new BackupRejectedException(
            target + " belongs to the node's database; specify a different file");
      }
    }
    if (Files.exists(target) && Files.size(target) > 0 && !replace) {
      throw new BackupRejectedException(
          target + " already exists; specify a different file, or use --force to overwrite it");
    }
    for (String suffix : JOURNAL_SUFFIXES) {
      Path sibling = siblingOf(target, suffix);
      if (Files.exists(sibling)) {
        throw new BackupRejectedException(
            target
                + " appears to be a database in use, because "
                + sibling.getFileName()
                + " exists; specify a different file");
      }
    }
  }
}
