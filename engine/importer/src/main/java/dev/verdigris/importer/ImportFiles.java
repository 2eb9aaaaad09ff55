package dev.verdigris.importer;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.List;

/// The temporary files of an import, which are next to its target. Closing deletes them, so only a
/// process that is killed leaves them for the next attempt.
///
/// @param target the absolute path of the database to create
record ImportFiles(Path target) implements AutoCloseable {
  private static final String INFIX = ".importing";

  /// Returns the new database, before it gets its final name.
  Path database() {
    return sibling(target, INFIX);
  }

  /// See [ImportCheckpoint].
  Path progress() {
    return sibling(target, INFIX + "-progress");
  }

  /// Starts again with empty files, which expose the data to no more users than `source` does.
  void reset(Path source) throws IOException {
    close();
    var view = Files.getFileAttributeView(source, PosixFileAttributeView.class);
    if (view == null) {
      return;
    }
    var permissions = EnumSet.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);
    permissions.addAll(view.readAttributes().permissions());
    for (Path file : List.of(database(), progress())) {
      Files.createFile(file, PosixFilePermissions.asFileAttribute(permissions));
      Files.setPosixFilePermissions(file, permissions); // regardless of the umask
    }
  }

  @Override
  public void close() throws IOException {
    Files.deleteIfExists(progress()); // first, so that a partial deletion is never resumed
    String name = String.valueOf(database().getFileName());
    try (DirectoryStream<Path> files = Files.newDirectoryStream(target.resolveSibling(""))) {
      for (Path file : files) {
        String other = String.valueOf(file.getFileName());
        if (other.equals(name) || other.startsWith(name + "-")) { // SQLite's journals
          Files.delete(file);
        }
      }
    }
  }

  static Path sibling(Path file, String suffix) {
    return file.resolveSibling(file.getFileName() + suffix);
  }
}
