package dev.verdigris.templates;

import dev.verdigris.io.AtomicFiles;
import dev.verdigris.io.AtomicFiles.Access;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The output file of a template. It is replaced atomically: readers see either the old or the new
/// content, even after a power failure.
final class OutputFile {
  private static final Path MOUNTS = Path.of("/proc/self/mountinfo");

  private final Path configuredPath;

  /// What was last written to a pipe or a terminal, which cannot be read back.
  private @Nullable Digest streamed;

  OutputFile(Path configuredPath) {
    this.configuredPath = configuredPath;
  }

  /// Resolves a symbolic link to its target, so that the link is preserved.
  Path path() throws IOException {
    if (!Files.isSymbolicLink(configuredPath) || isStream()) {
      return configuredPath;
    }
    return Files.exists(configuredPath)
        ? configuredPath.toRealPath()
        : configuredPath.resolveSibling(Files.readSymbolicLink(configuredPath));
  }

  /// Returns the path `.NAME.suffix`. Programs that load every file in the directory skip names that
  /// start with a dot.
  Path sibling(String suffix) throws IOException {
    Path file = path();
    return file.resolveSibling("." + file.getFileName() + "." + suffix);
  }

  /// Returns whether the output is not a regular file, but a pipe or a terminal, for example.
  boolean isStream() {
    return !Files.isRegularFile(configuredPath) && Files.exists(configuredPath);
  }

  boolean holds(Digest content) throws IOException {
    return isStream() ? content.equals(streamed) : content.matches(configuredPath);
  }

  /// Returns a value that changes when the file is written, replaced or deleted.
  Map<String, Object> stamp() {
    try {
      return Files.readAttributes(configuredPath, "unix:ctime,lastModifiedTime,size,fileKey");
    } catch (IOException _) {
      return Map.of();
    }
  }

  void write(Content content) throws IOException {
    if (isStream()) {
      Files.write(configuredPath, content.bytes(), StandardOpenOption.WRITE);
      streamed = content.digest();
    } else {
      replace(path(), content);
    }
  }

  /// Replaces the file or one of its [siblings][#sibling], with the file's owner and mode.
  void replace(Path destination, Content content) throws IOException {
    createDirectoryOf(destination);
    // The process ID keeps the name unique if another process writes the same file. A file left by
    // a killed process is removed by the next process with that ID, which in a container is always
    // 1.
    Path temporary = sibling(ProcessHandle.current().pid() + ".new");
    AtomicFiles.replace(destination, temporary, content.bytes(), access());
  }

  static void createDirectoryOf(Path file) throws IOException {
    Path directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(directory);
    }
  }

  /// Describes a failure to change the file or its siblings.
  String describe(IOException failure) {
    return isMountPoint()
        ? configuredPath
            + " is mounted as a single file, so it cannot be replaced atomically; mount its"
            + " directory instead"
        : TemplateException.describe(configuredPath, failure);
  }

  /// See proc_pid_mountinfo(5): the fifth field is the mount point, with octal escapes.
  private boolean isMountPoint() {
    try {
      String escaped =
          configuredPath.toRealPath().toString().replace("\\", "\\134").replace(" ", "\\040");
      return !isStream()
          && new String(Files.readAllBytes(MOUNTS), StandardCharsets.UTF_8)
              .lines()
              .anyMatch(mount -> mount.split(" ", 6)[4].equals(escaped));
    } catch (IOException _) {
      return false;
    }
  }

  /// A file that was deleted gets the access of its saved version, because it may contain secrets.
  private Access access() throws IOException {
    Path model = Files.exists(configuredPath) ? configuredPath : sibling(SavedVersions.PREVIOUS);
    if (!Files.exists(model)) {
      return Access.atMost("rw-rw-rw-");
    }
    PosixFileAttributes original = Files.readAttributes(model, PosixFileAttributes.class);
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
