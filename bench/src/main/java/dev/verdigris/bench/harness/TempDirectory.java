package dev.verdigris.bench.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;

/// A temporary directory that is deleted on close.
public record TempDirectory(Path directory) implements AutoCloseable {
  public static TempDirectory create() throws IOException {
    return new TempDirectory(Files.createTempDirectory("verdigris-bench"));
  }

  /// Deletes a directory with its content, if it exists.
  public static void delete(Path directory) throws IOException {
    if (Files.exists(directory)) {
      try (var files = Files.walk(directory)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.deleteIfExists(file);
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    delete(directory);
  }
}
