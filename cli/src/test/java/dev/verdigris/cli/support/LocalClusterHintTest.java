package dev.verdigris.cli.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalClusterHintTest {
  @Test
  void suggestsTheFirstNodeThatHasASocket(@TempDir Path working, @TempDir Path temporary)
      throws IOException {
    Path cluster = temporary.resolve("verdigris-1");
    for (String node : List.of("node1", "node2")) {
      Files.createFile(Files.createDirectories(cluster.resolve(node)).resolve("verdigris.toml"));
    }
    assertThat(LocalClusterHint.find(working, temporary)).contains("--config NODE_DIRECTORY");

    Files.createFile(cluster.resolve("node2/admin.sock"));

    assertThat(LocalClusterHint.find(working, temporary))
        .endsWith("--config " + cluster.resolve("node2/verdigris.toml"));
  }
}
