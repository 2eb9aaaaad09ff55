package dev.verdigris.importer;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;

/// The source database, opened for reading. The file and its sidecar files are never modified.
///
/// A cleanly closed database is read in place. If it has a write-ahead log or a rollback journal,
/// SQLite must recover it first, so a copy is opened instead.
final class SourceFile implements AutoCloseable {
  private static final List<String> SIDECAR_SUFFIXES = List.of("-wal", "-journal");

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

  /// Opens the source.
  ///
  /// @param scratch the path for a copy, if one is needed. Its sidecar files use the same prefix
  static SourceFile open(Path file, Path scratch) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new ImportException("database file not found: " + file);
    }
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
