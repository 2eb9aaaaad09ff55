package dev.verdigris.node.storage;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.EnumSet;
import java.util.Objects;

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

  /// Gives a file that root has created for a node to that node's user, who could otherwise not open
  /// it. That user is the owner of `database` or, if it is missing or root's, of its directory. Does
  /// nothing for another user's file.
  public static void giveToNodeUser(Path file, Path database) throws IOException {
    var view = Files.getFileAttributeView(file, PosixFileAttributeView.class, NOFOLLOW_LINKS);
    if (view == null || !isOwnedByRoot(file, NOFOLLOW_LINKS)) {
      return;
    }
    Path model =
        Files.exists(database) && !isOwnedByRoot(database)
            ? database
            : Objects.requireNonNull(database.toAbsolutePath().getParent());
    if (!isOwnedByRoot(model)) {
      PosixFileAttributes user = Files.readAttributes(model, PosixFileAttributes.class);
      view.setGroup(user.group());
      view.setOwner(user.owner());
    }
  }

  private static boolean isOwnedByRoot(Path path, LinkOption... options) throws IOException {
    return Files.getAttribute(path, "unix:uid", options).equals(0);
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
