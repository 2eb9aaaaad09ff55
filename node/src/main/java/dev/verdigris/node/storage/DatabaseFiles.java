package dev.verdigris.node.storage;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.util.EnumSet;

/// File operations shared by snapshots, backups and restores.
public final class DatabaseFiles {
  private DatabaseFiles() {}

  /// Copies a file that is not being written.
  ///
  /// @throws IOException if the copy fails; if the disk is full, the message names the target
  public static void copy(Path from, Path to) throws IOException {
    try {
      Files.copy(from, to, StandardCopyOption.REPLACE_EXISTING);
    } catch (FileSystemException e) {
      throw e.getReason() == null
          ? e
          : new IOException(
              "cannot copy " + from + " to " + to.getParent() + ": " + e.getReason(), e);
    }
  }

  /// Gives a copy the permissions of its original, so that it exposes the data to no other user.
  public static void copyPermissions(Path original, Path copy) throws IOException {
    var from = Files.getFileAttributeView(original, PosixFileAttributeView.class);
    var to = Files.getFileAttributeView(copy, PosixFileAttributeView.class);
    if (from != null && to != null) {
      var permissions = EnumSet.copyOf(from.readAttributes().permissions());
      permissions.add(PosixFilePermission.OWNER_READ);
      permissions.add(PosixFilePermission.OWNER_WRITE);
      to.setPermissions(permissions);
    }
  }
}
