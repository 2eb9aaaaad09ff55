package dev.verdigris.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.agent.Agent;
import dev.verdigris.cli.Cli;
import dev.verdigris.config.Config;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeNamesTest {
  @Test
  void commandsAcceptANodeNameInPlaceOfItsActorId(@TempDir Path directory) throws Exception {
    String file = directory.resolve("config.toml").toString();
    Files.writeString(
        Path.of(file),
        """
        db.path = '%1$s/state.db'
        api.bind_addr = '127.0.0.1:0'
        gossip = { bind_addr = '127.0.0.1:0', plaintext = true }
        admin.uds_path = '%1$s/admin.sock'
        discovery = { node_name = 'web-1', dns_addr = [], consul_api_addr = [] }
        """
            .formatted(directory));
    try (Agent agent = Agent.start(Config.load(Path.of(file), Map.of()))) {
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> run("-c", file, "status").out().contains("web-1"));
      String id = agent.actor().toUuidString();
      assertThat(run("-c", file, "actor", "version", "WEB-1", "1").out())
          .isNotBlank()
          .isEqualTo(run("-c", file, "actor", "version", id, "1").out());
      assertThat(run("-c", file, "cluster", "remove", "web-1").err())
          .contains(id + ": it is this node");
      assertThat(run("-c", file, "cluster", "remove", "web-2").err())
          .contains("'web-2' is not an actor ID or a node name");
    }
  }

  private static Cli run(String... arguments) {
    var cli = new Cli();
    cli.execute(arguments);
    return cli;
  }
}
