package dev.verdigris.node.storage;

import dev.verdigris.sqlite.UnpackFolder;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Has the native libraries of QUIC, SQLite and zstd unpacked where they can be loaded: in the
/// temporary folder, or else beside the database.
public final class NativeLibraries {
  private static final System.Logger LOG = System.getLogger(NativeLibraries.class.getName());

  /// What each library asks for the folder, when it is loaded.
  private static final List<String> PROPERTIES =
      List.of("io.netty.native.workdir", UnpackFolder.PROPERTY, "ZstdTempFolder");

  private NativeLibraries() {}

  /// Call before any of them is used, and with the database locked: what a killed process has
  /// left beside it is removed.
  ///
  /// @throws IOException if there is no such folder; says what is wrong with those there are
  public static void prepare(Path database) throws IOException {
    Path beside = database.toAbsolutePath().resolveSibling(database.getFileName() + "-native");
    if (Files.isDirectory(beside)) {
      clear(beside);
    }
    Path temporary = UnpackFolder.temporary();
    Path folder = UnpackFolder.find(List.of(temporary, beside));
    if (folder.equals(temporary)) {
      return;
    }
    LOG.log(
        Level.INFO,
        "native libraries are loaded from {0}, since they cannot be from {1}",
        folder,
        temporary);
    for (String property : PROPERTIES) {
      if (System.getProperty(property) == null) {
        System.setProperty(property, folder.toString());
      }
    }
  }

  private static void clear(Path folder) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
      for (Path file : files) {
        if (Files.isRegularFile(file)) {
          Files.delete(file);
        }
      }
    }
  }
}
