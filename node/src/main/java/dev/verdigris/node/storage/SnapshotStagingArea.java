package dev.verdigris.node.storage;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.SqliteException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;

/// A temporary directory next to the database for a snapshot that is being sent to or received from
/// a peer. It is deleted on close. If the node is killed, the next start [removes it][#clear].
public final class SnapshotStagingArea implements AutoCloseable {
  private final StagingDirectory staging;
  private final Path database;

  /// The direction of the transfer.
  public enum Direction {
    TO_PEER(".giving"),
    FROM_PEER(".taking");

    private final String suffix;

    Direction(String suffix) {
      this.suffix = suffix;
    }
  }

  private SnapshotStagingArea(StagingDirectory staging, Path database) {
    this.staging = staging;
    this.database = database;
  }

  /// @throws BackupRejectedException if a transfer in this direction is already in progress
  public static SnapshotStagingArea createFor(Path database, Direction direction)
      throws IOException {
    Path resolved =
        Files.exists(database) // resolve a symbolic link so that it is not replaced
            ? database.toRealPath()
            : database.toAbsolutePath();
    return new SnapshotStagingArea(
        StagingDirectory.createFor(resolved, direction.suffix), resolved);
  }

  /// Removes staging directories left behind by a killed node.
  public static void clear(Path database) throws IOException {
    for (Direction direction : Direction.values()) {
      Path resolved = Files.exists(database) ? database.toRealPath() : database.toAbsolutePath();
      if (Files.exists(resolved.resolveSibling(resolved.getFileName() + direction.suffix))) {
        try {
          StagingDirectory.createFor(resolved, direction.suffix).close();
        } catch (BackupRejectedException conflict) {
          throw new IOException(conflict.getMessage(), conflict);
        }
      }
    }
  }

  /// Returns the path of the snapshot file.
  public Path file() {
    return staging.file("snapshot.db");
  }

  /// Replaces the database with the snapshot. No node may be using the database, and no program may
  /// write to it. The replacement is atomic: after a crash, either the old or the new database is
  /// intact.
  public void replaceDatabase() throws IOException {
    if (Files.exists(staging.file("snapshot.db-wal"))) {
      throw new IOException("the snapshot is still open in another connection");
    }
    DatabaseFiles.copyPermissions(database, file());
    try (Connection current = Connection.open(database, OpenMode.READ_WRITE)) {
      if (tryLeaveWalMode(current)) {
        current.exec("BEGIN EXCLUSIVE");
        staging.publish(file());
        return;
      }
    }
    new DatabaseReplacer(staging, database, (_, _) -> {}).replaceWith(file(), new ArrayList<>());
  }

  /// Tries to leave WAL mode, which succeeds only if no other program has the database open.
  /// Afterwards no WAL file remains that SQLite could mistake for that of the replacement.
  private static boolean tryLeaveWalMode(Connection database) {
    try {
      return "delete".equals(database.query("PRAGMA journal_mode = DELETE").text());
    } catch (SqliteException e) {
      if (e.isBusy()) {
        return false;
      }
      throw e;
    }
  }

  @Override
  public void close() throws IOException {
    staging.close();
  }
}
