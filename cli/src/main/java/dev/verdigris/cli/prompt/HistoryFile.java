package dev.verdigris.cli.prompt;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Locates the file that stores the prompt's history. Only its owner may read it, because
/// statements can contain sensitive data.
final class HistoryFile {
  private HistoryFile() {}

  /// Creates the history file unless it exists.
  ///
  /// @return the path, or null if the environment specifies no suitable directory
  static @Nullable Path locate(Map<String, String> environment) throws IOException {
    Path directory = directory(environment);
    if (directory == null) {
      return null;
    }
    Path file = directory.resolve("history");
    Files.createDirectories(
        directory,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    var ownerOnly = PosixFilePermissions.fromString("rw-------");
    if (Files.exists(file)) {
      Files.setPosixFilePermissions(file, ownerOnly);
    } else {
      Files.createFile(file, PosixFilePermissions.asFileAttribute(ownerOnly));
    }
    return file;
  }

  /// Follows the XDG Base Directory Specification 0.8.
  private static @Nullable Path directory(Map<String, String> environment) {
    Path state = Path.of(environment.getOrDefault("XDG_STATE_HOME", ""));
    if (state.isAbsolute()) {
      return state.resolve("verdigris");
    }
    Path home = Path.of(environment.getOrDefault("HOME", ""));
    return home.isAbsolute() ? home.resolve(".local/state/verdigris") : null;
  }
}
