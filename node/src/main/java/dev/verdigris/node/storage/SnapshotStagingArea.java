package dev.verdigris.node.storage;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;

/// A place beside a node's database for a snapshot that goes to a peer, or has come from one. Gone
/// when this is closed; what a killed node leaves there, the next one [removes][#clear].
public final class SnapshotStagingArea implements AutoCloseable {
  private final StagingDirectory workplace;
  private final Path database;

  /// Where the snapshot goes.
  public enum Direction {
    TO_PEER(".giving"),
    FROM_PEER(".taking");

    private final String suffix;

    Direction(String suffix) {
      this.suffix = suffix;
    }
  }

  private SnapshotStagingArea(StagingDirectory workplace, Path database) {
    this.workplace = workplace;
    this.database = database;
  }

  /// @throws BackupRefused if there is one already
  public static SnapshotStagingArea beside(Path database, Direction direction) throws IOException {
    Path place =
        Files.exists(database) // a link stays one
            ? database.toRealPath()
            : database.toAbsolutePath();
    return new SnapshotStagingArea(StagingDirectory.beside(place, direction.suffix), place);
  }

  /// Removes what a node that was killed has left.
  public static void clear(Path database) throws IOException {
    for (Direction direction : Direction.values()) {
      Path place = Files.exists(database) ? database.toRealPath() : database.toAbsolutePath();
      if (Files.exists(place.resolveSibling(place.getFileName() + direction.suffix))) {
        try {
          StagingDirectory.beside(place, direction.suffix).close();
        } catch (BackupRefused another) {
          throw new IOException(another.getMessage(), another);
        }
      }
    }
  }

  /// Where the snapshot is to be.
  public Path file() {
    return workplace.file("snapshot.db");
  }

  /// Puts the snapshot in the place of the database, which no node may use and nobody may write.
  /// Whatever ends the process, one of the two is there, as a whole.
  public void replaceDatabase() throws IOException {
    if (Files.exists(workplace.file("snapshot.db-wal"))) {
      throw new IOException("somebody has the snapshot open");
    }
    DatabaseFiles.copyPermissions(database, file());
    try (Connection former = Connection.open(database, OpenMode.READ_WRITE)) {
      if (isAlone(former)) {
        former.exec("BEGIN EXCLUSIVE");
        workplace.publish(file());
        return;
      }
    }
    new Replacement(workplace, database, (_, _) -> {}).by(file(), new ArrayList<>());
  }

  /// Whether no other program has the database open. Then nothing is left beside it that SQLite
  /// could take for the log of the file that gets its name.
  private static boolean isAlone(Connection database) {
    try (Statement row = database.prepare("PRAGMA journal_mode = DELETE")) {
      return row.step() && "delete".equals(row.columnText(0));
    } catch (SqliteException e) {
      if (e.isBusy()) {
        return false;
      }
      throw e;
    }
  }

  @Override
  public void close() throws IOException {
    workplace.close();
  }
}
