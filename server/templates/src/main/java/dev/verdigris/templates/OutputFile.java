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

/// The file that a template becomes. Who reads it sees the old or the new content and nothing
/// between, also after a power failure.
final class OutputFile {
  private static final FileAttribute<?>[] PRIVATE = {
    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))
  };

  private final Path named;

  OutputFile(Path named) {
    this.named = named;
  }

  /// Where the content stays that was there before. Its name begins with a dot, so that programs
  /// which read all files of a folder do not read it as well.
  Path previous() throws IOException {
    return beside(file(), ".previous");
  }

  /// Writes the content, if it is another one than there is.
  ///
  /// @param keepsPrevious whether what is there now can be had back from [#previous]
  /// @return whether it was another one
  boolean write(byte[] content, boolean keepsPrevious) throws IOException {
    Path file = file();
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      Files.write(file, content, StandardOpenOption.WRITE); // a pipe, or a terminal
      return true;
    }
    boolean isThere = Files.exists(file);
    if (isThere
        && Files.size(file) == content.length
        && Arrays.equals(Files.readAllBytes(file), content)) {
      return false;
    }
    Path folder = Objects.requireNonNull(file.toAbsolutePath().getParent());
    Files.createDirectories(folder);
    if (isThere && keepsPrevious) {
      Files.copy(
          file,
          previous(),
          StandardCopyOption.REPLACE_EXISTING,
          StandardCopyOption.COPY_ATTRIBUTES);
    }
    // Another process may write the same file. What one leaves that is killed is found again
    // by the next of its number, which in a container is always 1.
    Path next = beside(file, "." + ProcessHandle.current().pid() + ".new");
    Files.deleteIfExists(next);
    try {
      write(next, content, isThere ? attributes(file) : null);
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(next);
    }
    try (var entries = FileChannel.open(folder, StandardOpenOption.READ)) {
      entries.force(true);
    }
    return true;
  }

  /// The file itself if the name is that of a link, so that the link stays one.
  private Path file() throws IOException {
    if (Files.exists(named)) {
      return Files.isRegularFile(named) ? named.toRealPath() : named;
    }
    return Files.isSymbolicLink(named)
        ? named.resolveSibling(Files.readSymbolicLink(named))
        : named;
  }

  private static Path beside(Path file, String end) {
    return file.resolveSibling("." + file.getFileName() + end);
  }

  /// @param like whose owner and mode the file gets; null for those of any new file
  private static void write(Path file, byte[] content, @Nullable PosixFileAttributes like)
      throws IOException {
    // Nobody may read it before it has the mode that it is to have.
    FileAttribute<?>[] mode = like == null ? new FileAttribute<?>[0] : PRIVATE;
    try (var out =
        FileChannel.open(
            file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), mode)) {
      for (var rest = ByteBuffer.wrap(content); rest.hasRemaining(); ) {
        out.write(rest);
      }
      if (like != null) {
        become(file, like);
      }
      out.force(true);
    }
  }

  private static void become(Path file, PosixFileAttributes like) throws IOException {
    var view =
        Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    PosixFileAttributes own = view.readAttributes();
    try {
      if (!own.owner().equals(like.owner())) {
        view.setOwner(like.owner());
      }
      if (!own.group().equals(like.group())) {
        view.setGroup(like.group());
      }
    } catch (FileSystemException _) {
      throw new IOException(
          "the file belongs to "
              + like.owner().getName()
              + ":"
              + like.group().getName()
              + ", to whom "
              + own.owner().getName()
              + " cannot give another one; give it to "
              + own.owner().getName());
    }
    view.setPermissions(like.permissions());
  }

  private static PosixFileAttributes attributes(Path file) throws IOException {
    return Files.readAttributes(file, PosixFileAttributes.class);
  }
}
