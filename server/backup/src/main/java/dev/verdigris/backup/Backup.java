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

/// Makes a snapshot of a node's database: one file that is no node's, from which any number of
/// nodes can begin.
///
/// It reads one state of the database and hinders nobody but the write-ahead log, which cannot
/// shrink until the copy is made.
public final class Backup {
  private static final long REPORT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long MIB = 1 << 20;

  /// What must not be beside a file that takes the place of another: SQLite would take it for the
  /// new one's.
  private static final List<String> SIDE_FILES = List.of("-wal", "-journal");

  static final String INTERRUPTED = "the backup was interrupted; nothing is left of it";

  /// What SQLite and the node have beside a database.
  private static final List<String> OF_DATABASE =
      List.of("-wal", "-shm", "-journal", "-lock", "-vacuum");

  private Backup() {}

  /// What a snapshot keeps of the cluster.
  public enum Clocks {
    /// All: nodes that begin from it go on in the same cluster.
    KEEP,
    /// None: it begins a new cluster, with all rows.
    RESET
  }

  /// Makes a snapshot in a file.
  ///
  /// @param replace whether a file that is there may be replaced
  /// @param stop is asked often; once it is true, the backup is given up
  /// @return what the engine finds wrong with it, and so with the node's database
  /// @throws BackupRefused if it is not possible; nothing was made or replaced
  /// @throws IOException if a file could not be written; nothing was made or replaced
  public static List<Finding> run(
      Path database,
      Path to,
      boolean replace,
      Clocks clocks,
      BackupProgress progress,
      BooleanSupplier stop)
      throws IOException {
    Path target = Files.exists(to) ? to.toRealPath() : to; // a link stays one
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

  /// Makes and verifies a snapshot in a place of the caller's, who removes what a failure leaves.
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
                  "MiB copied, of at most " + "%,d".formatted(all / MIB + 1),
                  made.toFile().length() / MIB);
            }
            return stop.getAsBoolean();
          }
        };
    try {
      boolean isNodes = SnapshotFile.actor(database) != null;
      SnapshotFile.copy(database, made, told);
      progress.at("taking the node's name out", 0);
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
                  case ResultCode.FULL -> ". A backup takes as much room as the database";
                  case ResultCode.CORRUPT -> ". Look with `verdigris db check`";
                  default -> "";
                });
  }

  private static Path siblingOf(Path file, String suffix) {
    return file.resolveSibling(file.getFileName() + suffix);
  }

  private static void requireFree(Path database, Path target, boolean replace) throws IOException {
    if (Files.isDirectory(target)) {
      throw new BackupRefused(
          target + " is a folder: name a file in it, such as " + target.resolve("backup.db"));
    }
    Snapshots.requireReplaceable(target);
    if (Files.exists(target) && Files.isSameFile(database, target)) {
      throw new BackupRefused(target + " is the node's database itself: name another file");
    }
    for (String suffix : OF_DATABASE) {
      Path beside = siblingOf(database, suffix);
      if (target.toAbsolutePath().normalize().equals(beside.toAbsolutePath().normalize())) {
        throw new BackupRefused(target + " belongs to the node's database: name another" + " file");
      }
    }
    if (Files.exists(target) && Files.size(target) > 0 && !replace) {
      throw new BackupRefused(
          target + " exists: name another file, or replace it with" + " --force");
    }
    for (String suffix : SIDE_FILES) {
      Path beside = siblingOf(target, suffix);
      if (Files.exists(beside)) {
        throw new BackupRefused(
            target
                + " seems to be a database in use, as there is "
                + beside.getFileName()
                + ": name another file");
      }
    }
  }
}
