package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.component.sockets.SocketStore;
import dev.verdigris.config.Config;
import dev.verdigris.config.ConfigSource;
import dev.verdigris.node.lifecycle.ShutdownStack;
import dev.verdigris.node.runtime.NodeHooks;
import dev.verdigris.node.runtime.NodeSupervisor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartOrderTest {
  /// A revoked node must reject writes before any client connects, and a client that has waited for
  /// the HTTP API must find the PostgreSQL port open.
  @Test
  void revocationCheckStartsBeforePostgresAndPostgresBeforeTheApi(@TempDir Path directory)
      throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("node.toml"),
            """
            db.path = '%1$s/state.db'
            api.bind_addr = '127.0.0.1:0'
            gossip.bind_addr = '127.0.0.1:0'
            gossip.plaintext = true
            admin.uds_path = '%1$s/admin.sock'
            """
                .formatted(directory));
    Config config = new ConfigSource(file, Map.of(), List.of()).read();
    try (NodeSupervisor node = NodeSupervisor.start(NodeSettingsMapper.of(config), NodeHooks.NONE);
        var resources = new ShutdownStack()) {
      ComponentSet components =
          ComponentSet.create(
              node.current(), config, config, new StopRequest(), SocketStore.NONE, resources);

      assertThat(components.inStartOrder())
          .map(component -> component.getClass().getSimpleName())
          .containsSubsequence("PkiComponent", "PostgresComponent", "HttpComponent");
    }
  }
}
