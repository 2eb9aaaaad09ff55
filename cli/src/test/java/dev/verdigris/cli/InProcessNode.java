package dev.verdigris.cli;

import static org.awaitility.Awaitility.await;

import dev.verdigris.agent.Agent;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.config.Config;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;

/// A node in the test's process, with service discovery but none of its listeners. Its name is `a`.
public final class InProcessNode implements AutoCloseable {
  private final Path adminSocket;
  private final Agent agent;

  public InProcessNode(Path directory, String schema) throws Exception {
    adminSocket = directory.resolve("admin.sock");
    String config =
        """
        db.path = '%s/state.db'
        db.schema_paths = ['%s']
        admin.uds_path = '%s'
        api.bind_addr = '127.0.0.1:0'
        gossip.bind_addr = '127.0.0.1:0'
        gossip.plaintext = true
        [discovery]
        node_name = 'a'
        dns_addr = []
        consul_api_addr = []
        """
            .formatted(
                directory, Files.writeString(directory.resolve("schema.sql"), schema), adminSocket);
    agent = Agent.start(Config.parse(config, "test", Map.of()));
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> new Cli().execute(arguments("service", "list")) == 0);
  }

  public VerdigrisClient client() {
    int port = agent.apiAddresses().getFirst().getPort();
    return new VerdigrisClient(URI.create("http://127.0.0.1:" + port), null);
  }

  /// Returns the arguments that send `command` to this node.
  public String[] arguments(String... command) {
    String api = client().node().getAuthority();
    return Stream.concat(
            Stream.of("--admin-path", adminSocket.toString(), "--api-addr", api),
            Stream.of(command))
        .toArray(String[]::new);
  }

  @Override
  public void close() {
    agent.close();
  }
}
