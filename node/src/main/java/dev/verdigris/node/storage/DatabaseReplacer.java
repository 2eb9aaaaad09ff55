package dev.verdigris.node.storage;

import dev.verdigris.sqlite.Checkpoint;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.SqliteException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Replaces one database with another.
///
/// If SQLite can read the existing database, it replaces the content in one transaction. Programs
/// that have the database open then see the new content, and a crash leaves either the old or the
/// new content. A file that SQLite cannot read is moved aside, because no program can be using it.
public final class DatabaseReplacer {
  /// How long to wait for another program's write lock.
  private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(30);

  private final StagingDirectory staging;
  private final Path database;
  private final BackupProgress progress;

  public DatabaseReplacer(StagingDirectory staging, Path database, BackupProgress progress) {
    this.staging = staging;
    this.database = database;
    this.progress = progress;
  }

  /// @param from the new database, which is not modified and must not be open elsewhere
  /// @param notes receives messages for the operator
  public void replaceWith(Path from, List<String> notes) throws IOException {
    if (!Files.exists(database) || Files.size(database) == 0) {
      installCopy(from);
      return;
    }
    try {
      replaceContent(from);
    } catch (SqliteException e) {
      switch (e.code()) {
        case ResultCode.NOTADB, ResultCode.CORRUPT, ResultCode.IOERR -> {
          notes.add(
              "the previous database could not be read ("
                  + e.message()
                  + ") and was moved to "
                  + moveAside());
          installCopy(from);
        }
        case ResultCode.BUSY, ResultCode.LOCKED ->
            throw new BackupRejectedException(
                "another program has locked " + database + "; stop that program and try again");
        default -> throw e;
      }
    }
  }

  private void replaceContent(Path from) {
    try (Connection source = Connection.openImmutable(from);
        Connection target = Connection.open(database, OpenMode.READ_WRITE)) {
      target.busyTimeout(LOCK_TIMEOUT);
      target.exec("PRAGMA synchronous = FULL");
      if (pageSize(source) != pageSize(target)) { // the page size cannot change in WAL mode
        target.exec("PRAGMA journal_mode = DELETE");
      }
      target.restoreFrom(source, remaining -> progress.report("pages to write", remaining));
      // if readers block it, the node checkpoints later
      target.checkpoint(Checkpoint.Mode.TRUNCATE);
    }
  }

  private static long pageSize(Connection connection) {
    return connection.query("PRAGMA page_size").number();
  }

  /// Preserves an unreadable database under another name. The original path remains until the new
  /// database replaces it.
  private Path moveAside() throws IOException {
    Path destination = unusedPath(database.resolveSibling(database.getFileName() + "-damaged"));
    Path log = sibling("-wal");
    if (Files.exists(log)) {
      Files.move(log, destination.resolveSibling(destination.getFileName() + "-wal"));
    }
    Files.deleteIfExists(sibling("-shm"));
    Files.deleteIfExists(sibling("-journal"));
    try {
      Files.createLink(destination, database);
    } catch (UnsupportedOperationException | FileSystemException _) { // no hard links here
      Files.move(database, destination);
    }
    return destination;
  }

  private static Path unusedPath(Path preferred) {
    Path path = preferred;
    for (int number = 2; Files.exists(path); number++) {
      path = preferred.resolveSibling(preferred.getFileName() + "-" + number);
    }
    return path;
  }

  private Path sibling(String suffix) {
    return database.resolveSibling(database.getFileName() + suffix);
  }

  private void installCopy(Path from) throws IOException {
    Path copy = staging.file("placed.db");
    progress.report("copying", 0);
    DatabaseFiles.copy(from, copy);
    DatabaseFiles.copyPermissions(from, copy);
    DatabaseFiles.giveToNodeUser(copy, database);
    for (String suffix : List.of("-wal", "-shm", "-journal")) {
      Files.deleteIfExists(sibling(suffix)); // left over from a deleted database
    }
    progress.report("installing the database", 0);
    staging.publish(copy);
  }
}
