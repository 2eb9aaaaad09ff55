package dev.verdigris.templates;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The output file of a template. It is replaced atomically: readers see either the old or the new
/// content, even after a power failure.
final class OutputFile {
  private static final FileAttribute<?>[] PRIVATE = {
    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))
  };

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
    Files.deleteIfExists(temporary);
    try {
      write(temporary, content, exists ? attributes(file) : null);
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(temporary);
    }
    try (var entries = FileChannel.open(directory, StandardOpenOption.READ)) {
      entries.force(true);
    }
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

  /// @param original the owner and mode to apply; null for the defaults of a new file
  private static void write(Path file, byte[] content, @Nullable PosixFileAttributes original)
      throws IOException {
    // The file must stay private until it has its final mode.
    FileAttribute<?>[] mode = original == null ? new FileAttribute<?>[0] : PRIVATE;
    try (var out =
        FileChannel.open(
            file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), mode)) {
      for (var rest = ByteBuffer.wrap(content); rest.hasRemaining(); ) {
        out.write(rest);
      }
      if (original != null) {
        copyOwnerAndMode(file, original);
      }
      out.force(true);
    }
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

  private static PosixFileAttributes attributes(Path file) throws IOException {
    return Files.readAttributes(file, PosixFileAttributes.class);
  }
}
