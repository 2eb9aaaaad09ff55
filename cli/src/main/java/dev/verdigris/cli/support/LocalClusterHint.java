package dev.verdigris.cli.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/// Finds a node of `devcluster` or `demo --keep`, for a command that was given no node. Commands only
/// suggest it, because the user must choose among the nodes.
final class LocalClusterHint {
  private LocalClusterHint() {}

  /// Returns advice with the option that selects such a node.
  static String find(Path workingDirectory, Path temporaryDirectory) {
    String config =
        Stream.concat(
                children(workingDirectory),
                children(temporaryDirectory)
                    .filter(each -> String.valueOf(each.getFileName()).startsWith("verdigris-")))
            .flatMap(LocalClusterHint::children)
            .filter(node -> Files.exists(node.resolve("admin.sock")))
            .map(node -> node.resolve("verdigris.toml"))
            .filter(Files::isReadable)
            .map(Path::toString)
            .findFirst()
            .orElse("NODE_DIRECTORY/verdigris.toml");
    return "for a node of `devcluster`, add --config " + config;
  }

  private static Stream<Path> children(Path directory) {
    if (!Files.isDirectory(directory)) {
      return Stream.empty();
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.sorted().toList().stream();
    } catch (IOException | UncheckedIOException _) {
      return Stream.empty();
    }
  }
}
