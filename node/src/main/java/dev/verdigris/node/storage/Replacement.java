package dev.verdigris.node.storage;

import dev.verdigris.sqlite.Checkpoint;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.SqliteException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Puts one database in the place of another.
///
/// Where there is one that SQLite can read, SQLite replaces its content in one transaction: so
/// programs that have it open see the new one, and a crash leaves the former or the new. A file
/// that SQLite cannot read is moved aside, since nobody can be using it.
public final class Replacement {
  /// How long to wait for another program that writes.
  private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(30);

  private final StagingDirectory workplace;
  private final Path database;
  private final BackupProgress progress;

  public Replacement(StagingDirectory workplace, Path database, BackupProgress progress) {
    this.workplace = workplace;
    this.database = database;
    this.progress = progress;
  }

  /// @param from only read, and by nobody else
  /// @param notes gets what the operator should know
  public void by(Path from, List<String> notes) throws IOException {
    if (!Files.exists(database) || Files.size(database) == 0) {
      place(from);
      return;
    }
    try {
      replaceContent(from);
    } catch (SqliteException e) {
      switch (e.code()) {
        case ResultCode.NOTADB, ResultCode.CORRUPT, ResultCode.IOERR -> {
          notes.add(
              "the former database could not be read ("
                  + e.message()
                  + ") and is"
                  + " now at "
                  + setAside());
          place(from);
        }
        case ResultCode.BUSY, ResultCode.LOCKED ->
            throw new BackupRefused("another" + " program has locked " + database + ": end it");
        default -> throw e;
      }
    }
  }

  private void replaceContent(Path from) {
    try (Connection source = Connection.openImmutable(from);
        Connection target = Connection.open(database, OpenMode.READ_WRITE)) {
      target.busyTimeout(LOCK_TIMEOUT);
      target.exec("PRAGMA synchronous = FULL");
      if (pageSize(source) != pageSize(target)) { // not possible beside a write-ahead log
        target.exec("PRAGMA journal_mode = DELETE");
      }
      target.replaceBy(source, left -> progress.at("pages to write", left));
      target.checkpoint(Checkpoint.Mode.TRUNCATE); // if others read, the node does it later
    }
  }

  private static long pageSize(Connection connection) {
    try (var row = connection.prepare("PRAGMA page_size")) {
      row.step();
      return row.columnLong(0);
    }
  }

  /// Only for a database that nobody can use. It keeps its name until the new one takes it.
  private Path setAside() throws IOException {
    Path aside = free(database.resolveSibling(database.getFileName() + "-damaged"));
    Path log = sibling("-wal");
    if (Files.exists(log)) {
      Files.move(log, aside.resolveSibling(aside.getFileName() + "-wal"));
    }
    Files.deleteIfExists(sibling("-shm"));
    Files.deleteIfExists(sibling("-journal"));
    try {
      Files.createLink(aside, database);
    } catch (UnsupportedOperationException _) {
      Files.move(database, aside);
    }
    return aside;
  }

  private static Path free(Path wanted) {
    Path path = wanted;
    for (int number = 2; Files.exists(path); number++) {
      path = wanted.resolveSibling(wanted.getFileName() + "-" + number);
    }
    return path;
  }

  private Path sibling(String suffix) {
    return database.resolveSibling(database.getFileName() + suffix);
  }

  private void place(Path from) throws IOException {
    Path made = workplace.file("placed.db");
    progress.at("copying", 0);
    DatabaseFiles.copy(from, made);
    DatabaseFiles.copyPermissions(from, made);
    for (String suffix : List.of("-wal", "-shm", "-journal")) {
      Files.deleteIfExists(sibling(suffix)); // of a database that is gone
    }
    progress.at("putting it in place", 0);
    workplace.publish(made);
  }
}
