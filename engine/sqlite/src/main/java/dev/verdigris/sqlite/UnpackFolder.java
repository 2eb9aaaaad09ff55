package dev.verdigris.sqlite;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Where native libraries can be unpacked and loaded from. Many hosts and containers mount their
/// temporary folder so that nothing in it may run, or keep it small. Any thread.
public final class UnpackFolder {
  /// System property with the folder for the libraries of this process; without it the temporary
  /// folder is tried, then the user's cache.
  public static final String PROPERTY = "verdigris.unpack";

  /// More than the largest library.
  private static final long FREE_BYTES_MIN = 16 << 20;

  private UnpackFolder() {}

  /// The temporary folder of this process.
  public static Path temporary() {
    return Path.of(System.getProperty("java.io.tmpdir", "/tmp"));
  }

  /// The first that will do. A folder that is missing is made.
  ///
  /// @throws IOException if none does; says what is wrong with each, and what to do
  public static Path find(List<Path> candidates) throws IOException {
    var problems = new ArrayList<String>();
    for (Path folder : candidates) {
      String problem = problem(folder);
      if (problem == null) {
        return folder;
      }
      problems.add(folder + " " + problem);
    }
    throw new IOException(
        "there is no folder to load native libraries from: "
            + String.join("; ", problems)
            + ". Name one that will do with"
            + " VERDIGRIS_JAVA_OPTS=-Djava.io.tmpdir=FOLDER");
  }

  /// For [BundledSqlite].
  static Path find() throws IOException {
    String named = System.getProperty(PROPERTY);
    return named != null ? Path.of(named) : find(List.of(temporary(), cache()));
  }

  private static Path cache() {
    String caches = System.getenv("XDG_CACHE_HOME");
    Path parent =
        caches == null || caches.isBlank()
            ? Path.of(System.getProperty("user.home", "/"), ".cache")
            : Path.of(caches);
    return parent.resolve("verdigris");
  }

  private static @Nullable String problem(Path folder) {
    try {
      Files.createDirectories(folder);
      // Not by its file store: in a chroot Java finds none.
      if (folder.toFile().getUsableSpace() < FREE_BYTES_MIN) {
        return "has less than " + (FREE_BYTES_MIN >> 20) + " MiB left";
      }
      Path probe = Files.createTempFile(folder, "verdigris-", ".so", runnable(folder));
      try {
        return Files.isExecutable(probe) ? null : "is mounted noexec";
      } finally {
        Files.delete(probe);
      }
    } catch (IOException | SecurityException unwritable) {
      return "cannot be written";
    }
  }

  private static FileAttribute<?>[] runnable(Path folder) {
    return folder.getFileSystem().supportedFileAttributeViews().contains("posix")
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"))
        }
        : new FileAttribute<?>[0];
  }
}
