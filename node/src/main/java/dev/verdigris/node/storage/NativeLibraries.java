package dev.verdigris.node.storage;

import dev.verdigris.sqlite.UnpackDirectory;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Selects a directory from which the native libraries of QUIC, SQLite and zstd can be loaded: the
/// temporary directory if possible, otherwise one next to the database.
public final class NativeLibraries {
  private static final System.Logger LOG = System.getLogger(NativeLibraries.class.getName());

  /// The system properties from which the libraries read their extraction directory.
  private static final List<String> PROPERTIES =
      List.of("io.netty.native.workdir", UnpackDirectory.PROPERTY, "ZstdTempFolder");

  private NativeLibraries() {}

  /// Must be called before any of the libraries is used, and with the database locked, because it
  /// deletes files that a killed process left next to the database.
  ///
  /// @throws IOException if no directory is usable; the message gives the problem with each
  ///     candidate
  public static void prepare(Path database) throws IOException {
    Path fallback = database.toAbsolutePath().resolveSibling(database.getFileName() + "-native");
    if (Files.isDirectory(fallback)) {
      clear(fallback);
    }
    Path temporary = UnpackDirectory.temporary();
    Path directory = UnpackDirectory.find(List.of(temporary, fallback));
    if (directory.equals(temporary)) {
      return;
    }
    LOG.log(
        Level.INFO,
        "cannot load native libraries from the temporary directory; using a fallback directory={0}"
            + " temporary={1}",
        directory,
        temporary);
    for (String property : PROPERTIES) {
      if (System.getProperty(property) == null) {
        System.setProperty(property, directory.toString());
      }
    }
  }

  private static void clear(Path directory) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        if (Files.isRegularFile(file)) {
          Files.delete(file);
        }
      }
    }
  }
}
