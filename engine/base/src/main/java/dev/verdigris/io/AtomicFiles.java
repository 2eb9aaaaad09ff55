package dev.verdigris.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;

/// Writes files atomically and durably: a reader sees the old file or the complete new one, even
/// after a power failure. A target that is a symbolic link is replaced, not followed.
public final class AtomicFiles {
  /// Who may access a new file. It applies before the file gets its final name.
  ///
  /// @param initialMode the mode at creation, such as `rw-r--r--`, which the umask restricts
  /// @param adjustment runs after the content is written
  public record Access(String initialMode, Adjustment adjustment) {
    /// Returns a mode that the umask restricts.
    public static Access atMost(String mode) {
      return new Access(mode, _ -> {});
    }

    /// Returns a mode that applies whatever the umask.
    public static Access exactly(String mode) {
      return setBy(
          file -> Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode)));
    }

    /// Keeps the file private until `adjustment` has run.
    public static Access setBy(Adjustment adjustment) {
      return new Access("rw-------", adjustment);
    }
  }

  /// Changes the owner or mode of a temporary file.
  @FunctionalInterface
  public interface Adjustment {
    void apply(Path file) throws IOException;
  }

  private AtomicFiles() {}

  /// Creates or replaces a file. Several threads or processes may do so at once.
  public static void replace(Path target, byte[] content, Access access) throws IOException {
    replace(target, uniqueSibling(target), content, access);
  }

  /// Creates or replaces a file through a given temporary file, so that those of killed processes do
  /// not accumulate.
  ///
  /// @param temporary a path in the target's directory that no concurrent writer uses
  public static void replace(Path target, Path temporary, byte[] content, Access access)
      throws IOException {
    Files.deleteIfExists(temporary);
    try {
      writeAndSync(temporary, content, access);
      rename(temporary, target);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  /// Creates a file. The file system must support hard links.
  ///
  /// @throws FileAlreadyExistsException if the target exists
  public static void create(Path target, byte[] content, Access access) throws IOException {
    Path temporary = uniqueSibling(target);
    try {
      writeAndSync(temporary, content, access);
      Files.createLink(target, temporary); // unlike a rename, this never replaces a file
      syncDirectoryOf(target);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  /// Renames a file whose content is already [durable][#sync], replacing any file at `target`.
  public static void rename(Path source, Path target) throws IOException {
    Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
    syncDirectoryOf(target);
  }

  /// Calls `fsync` on a directory or a writable file. This releases the POSIX locks that the process
  /// holds on the file, so SQLite must not have it open.
  public static void sync(Path path) throws IOException {
    StandardOpenOption option =
        Files.isDirectory(path) ? StandardOpenOption.READ : StandardOpenOption.WRITE;
    try (FileChannel file = FileChannel.open(path, option)) {
      file.force(true);
    }
  }

  private static void syncDirectoryOf(Path file) throws IOException {
    sync(Objects.requireNonNull(file.toAbsolutePath().getParent()));
  }

  /// The packages' removal script deletes files with such names.
  private static Path uniqueSibling(Path target) {
    return target.resolveSibling(".verdigris" + UUID.randomUUID() + ".tmp");
  }

  /// Keeps the file open throughout, because its final mode may forbid opening it again.
  private static void writeAndSync(Path file, byte[] content, Access access) throws IOException {
    var options = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    try (var out = FileChannel.open(file, options, attributes(file, access.initialMode()))) {
      for (var rest = ByteBuffer.wrap(content); rest.hasRemaining(); ) {
        out.write(rest);
      }
      access.adjustment().apply(file);
      out.force(true);
    }
  }

  private static FileAttribute<?>[] attributes(Path file, String mode) {
    if (!file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      return new FileAttribute<?>[0];
    }
    return new FileAttribute<?>[] {
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))
    };
  }
}
