package dev.verdigris.bench.chaos;

import dev.verdigris.bench.harness.TempDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/// Copies, erases and damages the directories that stand for the nodes' disks.
final class Disks {
  private Disks() {}

  /// Copies the disk of a running node as a virtual machine snapshot does, at one instant.
  static void takeImage(ChaosNode node, Path image) throws IOException, InterruptedException {
    node.pause();
    try {
      replace(image, node.disk());
    } finally {
      node.resume();
    }
  }

  /// Replaces the directory `target` with a copy of `source`.
  static void replace(Path target, Path source) throws IOException {
    TempDirectory.delete(target);
    try (Stream<Path> files = Files.walk(source)) {
      for (Path file : files.toList()) {
        Files.copy(file, target.resolve(source.relativize(file)));
      }
    }
  }

  /// Replaces a string in a file with another of the same length.
  ///
  /// @return whether the file contained the string
  static boolean alter(Path file, String original, String altered) throws IOException {
    String content = Files.readString(file, StandardCharsets.ISO_8859_1);
    Files.writeString(file, content.replace(original, altered), StandardCharsets.ISO_8859_1);
    return content.contains(original);
  }
}
