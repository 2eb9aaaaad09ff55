package dev.verdigris.migration;

import dev.verdigris.config.ConfigSource;
import dev.verdigris.config.TomlText;
import dev.verdigris.io.AtomicFiles;
import dev.verdigris.io.AtomicFiles.Access;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/// A file that the move writes into the directory of a node's configuration.
record ConfigFragment(Path file) {
  static ConfigFragment of(Path config, String name) {
    return new ConfigFragment(
        Objects.requireNonNull(new ConfigSource(config, Map.of(), List.of()).directory())
            .resolve(name));
  }

  static String list(Collection<?> values) {
    return values.stream()
        .map(TomlText::quote)
        .distinct()
        .collect(Collectors.joining(", ", "[", "]"));
  }

  /// Returns an empty string if the file does not exist.
  String read() throws IOException {
    return Files.exists(file) ? Files.readString(file) : "";
  }

  /// Replaces the file atomically. The node's user can read it whatever the umask, so it has no secrets.
  void write(String text) throws IOException {
    Path directory = Objects.requireNonNull(file.getParent());
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(directory);
      Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
    AtomicFiles.replace(file, text.getBytes(StandardCharsets.UTF_8), Access.exactly("rw-r--r--"));
  }
}
