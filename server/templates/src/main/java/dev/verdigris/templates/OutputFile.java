package dev.verdigris.templates;

import dev.verdigris.io.AtomicFiles;
import dev.verdigris.io.AtomicFiles.Access;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.Arrays;
import java.util.Objects;

/// The output file of a template. It is replaced atomically: readers see either the old or the new
/// content, even after a power failure.
final class OutputFile {
  private final Path configuredPath;

  OutputFile(Path configuredPath) {
    this.configuredPath = configuredPath;
  }

  /// Returns the path at which the previous content is kept. The name starts with a dot, so that
  /// programs that load every file in the directory skip it.
  Path previous() throws IOException {
    return hiddenSibling(file(), ".previous");
  }

  /// Writes the content if it differs from the current content.
  ///
  /// @param keepsPrevious whether to save the current content at [#previous]
  /// @return whether the content differed
  boolean write(byte[] content, boolean keepsPrevious) throws IOException {
    Path file = file();
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      Files.write(file, content, StandardOpenOption.WRITE); // a pipe or a terminal
      return true;
    }
    boolean exists = Files.exists(file);
    if (exists
        && Files.size(file) == content.length
        && Arrays.equals(Files.readAllBytes(file), content)) {
      return false;
    }
    Path directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
    Files.createDirectories(directory);
    if (exists && keepsPrevious) {
      Files.copy(
          file,
          previous(),
          StandardCopyOption.REPLACE_EXISTING,
          StandardCopyOption.COPY_ATTRIBUTES);
    }
    // The process ID keeps the name unique if another process writes the same file. A file left by
    // a killed process is removed by the next process with that ID, which in a container is always
    // 1.
    Path temporary = hiddenSibling(file, "." + ProcessHandle.current().pid() + ".new");
    AtomicFiles.replace(
        file, temporary, content, exists ? accessOf(file) : Access.atMost("rw-rw-rw-"));
    return true;
  }

  /// Resolves a symbolic link to its target, so that the link is preserved.
  private Path file() throws IOException {
    if (Files.exists(configuredPath)) {
      return Files.isRegularFile(configuredPath) ? configuredPath.toRealPath() : configuredPath;
    }
    return Files.isSymbolicLink(configuredPath)
        ? configuredPath.resolveSibling(Files.readSymbolicLink(configuredPath))
        : configuredPath;
  }

  private static Path hiddenSibling(Path file, String suffix) {
    return file.resolveSibling("." + file.getFileName() + suffix);
  }

  private static Access accessOf(Path file) throws IOException {
    PosixFileAttributes original = Files.readAttributes(file, PosixFileAttributes.class);
    return Access.setBy(replacement -> copyOwnerAndMode(replacement, original));
  }

  private static void copyOwnerAndMode(Path file, PosixFileAttributes original) throws IOException {
    var view =
        Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    PosixFileAttributes current = view.readAttributes();
    try {
      if (!current.owner().equals(original.owner())) {
        view.setOwner(original.owner());
      }
      if (!current.group().equals(original.group())) {
        view.setGroup(original.group());
      }
    } catch (FileSystemException _) {
      throw new IOException(
          "the file is owned by "
              + original.owner().getName()
              + ":"
              + original.group().getName()
              + ", and user "
              + current.owner().getName()
              + " cannot assign that owner to its replacement; change the file's owner to "
              + current.owner().getName());
    }
    view.setPermissions(original.permissions());
  }
}
