package dev.verdigris.cli.consul;

import dev.verdigris.cli.output.Toml;
import dev.verdigris.config.ConfigSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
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
    return values.stream().map(Toml::quote).distinct().collect(Collectors.joining(", ", "[", "]"));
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
    Path next = directory.resolve("." + file.getFileName());
    Files.writeString(
        next,
        text,
        StandardOpenOption.CREATE,
        StandardOpenOption.TRUNCATE_EXISTING,
        StandardOpenOption.SYNC);
    Files.setPosixFilePermissions(next, PosixFilePermissions.fromString("rw-r--r--"));
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
  }
}
