package dev.verdigris.importer;

import dev.verdigris.sqlite.Checkpoint;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.SqliteException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The source database, opened for reading.
final class SourceFile implements AutoCloseable {
  private static final List<String> SIDECAR_SUFFIXES = List.of("-wal", "-journal");

  /// Long enough for a short read by another program, or for a Corrosion that is just exiting.
  private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(2);

  private final Path file;
  private final List<FileTime> initialTimes;
  private final Connection connection;
  private final List<Path> copies;

  private SourceFile(
      Path file, List<FileTime> initialTimes, Connection connection, List<Path> copies) {
    this.file = file;
    this.initialTimes = initialTimes;
    this.connection = connection;
    this.copies = copies;
  }

  /// Opens the source without modifying it or its sidecar files. A cleanly closed database is read
  /// in place. If it has a write-ahead log or a rollback journal, SQLite must recover it first, so a
  /// copy is opened instead.
  ///
  /// @param scratch the path for a copy, if one is needed. Its sidecar files use the same prefix
  static SourceFile open(Path file, Path scratch) throws IOException {
    var sidecarSuffixes = new ArrayList<String>();
    for (String suffix : SIDECAR_SUFFIXES) {
      Path other = sidecar(file, suffix);
      if (Files.exists(other) && Files.size(other) > 0) {
        sidecarSuffixes.add(suffix);
      }
    }
    List<FileTime> times = times(file);
    if (sidecarSuffixes.isEmpty()) {
      return new SourceFile(file, times, Connection.openImmutable(file), List.of());
    }
    var copies = new ArrayList<Path>();
    try {
      copy(file, scratch, sidecarSuffixes, copies);
      return new SourceFile(file, times, Connection.open(scratch, OpenMode.READ_WRITE), copies);
    } catch (Throwable e) {
      delete(copies);
      throw e;
    }
  }

  /// Locks the source against all other connections, and moves its write-ahead log into the file.
  ///
  /// A connection to a database in WAL mode holds a shared lock for as long as it is open, so even
  /// an idle Corrosion is detected.
  static SourceFile openExclusively(Path file) throws IOException {
    Connection connection = Connection.open(file, OpenMode.READ_WRITE);
    try {
      connection.busyTimeout(LOCK_TIMEOUT);
      connection.exec("PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE; COMMIT");
      connection.exec("PRAGMA synchronous = FULL");
      if (!connection.checkpoint(Checkpoint.Mode.TRUNCATE).complete()) {
        throw inUse(file);
      }
      return new SourceFile(file, times(file), connection, List.of());
    } catch (Throwable e) {
      connection.close();
      if (e instanceof SqliteException failure && failure.isBusy()) {
        throw inUse(file);
      }
      throw e;
    }
  }

  private static ImportException inUse(Path file) {
    return new ImportException(
        "cannot convert "
            + file
            + " while another process has it open; stop Corrosion and any program that reads the"
            + " file");
  }

  /// Returns a text that changes when the source does.
  String fingerprint() throws IOException {
    var text = new StringBuilder();
    for (Path part : List.of(file, sidecar(file, "-wal"), sidecar(file, "-journal"))) {
      if (Files.exists(part) && Files.size(part) > 0) {
        text.append(Files.size(part)).append('@').append(Files.getLastModifiedTime(part));
      }
      text.append(';');
    }
    return text.toString();
  }

  private static void copy(Path file, Path scratch, List<String> sidecarSuffixes, List<Path> copies)
      throws IOException {
    List<String> suffixes = new ArrayList<>(sidecarSuffixes);
    suffixes.addFirst("");
    for (String suffix : suffixes) {
      Path copy = sidecar(scratch, suffix);
      copies.add(copy);
      Files.copy(sidecar(file, suffix), copy);
    }
    copies.add(sidecar(scratch, "-shm"));
  }

  /// Returns the modification times of the file and its sidecar files, with the epoch for missing
  /// ones.
  private static List<FileTime> times(Path file) throws IOException {
    var times = new ArrayList<FileTime>();
    times.add(Files.getLastModifiedTime(file));
    for (String suffix : SIDECAR_SUFFIXES) {
      Path other = sidecar(file, suffix);
      times.add(Files.exists(other) ? Files.getLastModifiedTime(other) : FileTime.fromMillis(0));
    }
    return times;
  }

  /// Verifies that the source has not been modified.
  ///
  /// @throws ImportException if it has, since the data read may be inconsistent
  void requireUnchanged() throws IOException {
    if (!times(file).equals(initialTimes)) {
      throw new ImportException(
          file + " was modified during the import; stop the node that uses it, or import a backup");
    }
  }

  private static Path sidecar(Path file, String suffix) {
    return file.resolveSibling(file.getFileName() + suffix);
  }

  Connection connection() {
    return connection;
  }

  @Override
  public void close() throws IOException {
    connection.close();
    delete(copies);
  }

  private static void delete(List<Path> files) throws IOException {
    for (Path file : files) {
      Files.deleteIfExists(file);
    }
  }
}
