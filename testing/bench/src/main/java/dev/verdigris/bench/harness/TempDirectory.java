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

  @Override
  public void close() throws IOException {
    try (var files = Files.walk(directory)) {
      files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
    }
  }
}
