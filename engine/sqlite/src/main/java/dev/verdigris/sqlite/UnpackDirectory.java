package dev.verdigris.sqlite;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Selects a directory from which unpacked native libraries can be loaded. Many hosts and
/// containers mount the temporary directory `noexec` or limit its size. Thread-safe.
public final class UnpackDirectory {
  /// The system property that specifies the directory. If it is unset, the temporary directory is
  /// tried first, then the user's cache directory.
  public static final String PROPERTY = "verdigris.unpack";

  /// The free space required, which exceeds the size of the largest library.
  private static final long FREE_BYTES_MIN = 16 << 20;

  private UnpackDirectory() {}

  /// Returns the temporary directory of this process.
  public static Path temporary() {
    return Path.of(System.getProperty("java.io.tmpdir", "/tmp"));
  }

  /// Returns the first usable candidate, creating the directory if it is missing.
  ///
  /// @throws IOException if none is usable; the message gives each one's problem and the remedy
  public static Path find(List<Path> candidates) throws IOException {
    var problems = new ArrayList<String>();
    for (Path directory : candidates) {
      String problem = problem(directory);
      if (problem == null) {
        return directory;
      }
      problems.add(directory + " " + problem);
    }
    throw new IOException(
        "no usable directory for native libraries: "
            + String.join("; ", problems)
            + ". Specify one with VERDIGRIS_JAVA_OPTS=-Djava.io.tmpdir=DIRECTORY");
  }

  /// Returns the directory for [BundledSqlite].
  static Path find() throws IOException {
    String configured = System.getProperty(PROPERTY);
    return configured != null ? Path.of(configured) : find(List.of(temporary(), cache()));
  }

  private static Path cache() {
    String caches = System.getenv("XDG_CACHE_HOME");
    Path parent =
        caches == null || caches.isBlank()
            ? Path.of(System.getProperty("user.home", "/"), ".cache")
            : Path.of(caches);
    return parent.resolve("verdigris");
  }

  private static @Nullable String problem(Path directory) {
    try {
      Files.createDirectories(directory);
      // Avoid FileStore, which the JDK cannot determine inside a chroot.
      if (directory.toFile().getUsableSpace() < FREE_BYTES_MIN) {
        return "has less than " + (FREE_BYTES_MIN >> 20) + " MiB free";
      }
      Path probe =
          Files.createTempFile(directory, "verdigris-", ".so", executablePermissions(directory));
      try {
        return Files.isExecutable(probe) ? null : "is mounted noexec";
      } finally {
        Files.delete(probe);
      }
    } catch (IOException | SecurityException unwritable) {
      return "cannot be written";
    }
  }

  private static FileAttribute<?>[] executablePermissions(Path directory) {
    return directory.getFileSystem().supportedFileAttributeViews().contains("posix")
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"))
        }
        : new FileAttribute<?>[0];
  }
}
