package dev.verdigris.bench.routing;

import dev.verdigris.bench.harness.Agent;
import dev.verdigris.bench.harness.ProductSandbox;
import dev.verdigris.bench.harness.Programs;
import dev.verdigris.bench.harness.TempDirectory;
import dev.verdigris.client.ClientException;
import dev.verdigris.client.Statement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A single node of any product, whose hosts fail by an update of the column `hosts.up`.
final class NodeWithColumn implements ProxyNode {
  private final Agent agent;
  private final Path subscriptions;
  private final Fleet fleet;

  private NodeWithColumn(Agent agent, Path subscriptions, Fleet fleet) {
    this.agent = agent;
    this.subscriptions = subscriptions;
    this.fleet = fleet;
  }

  /// Creates the node's database, and stops the node again.
  static NodeWithColumn load(ProductSandbox sandbox, List<String> program, Fleet fleet)
      throws IOException, InterruptedException {
    Path directory = sandbox.directory();
    Path config = directory.resolve("config.toml");
    Agent agent =
        Agent.withReservedPorts(
            sandbox.server("node.log", "TERM", Programs.agent(program, config)));
    Files.writeString(directory.resolve("schema.sql"), Fleet.SCHEMA);
    Files.writeString(
        config,
        """
        admin = { path = "%1$s/admin.sock" }
        api = { addr = "127.0.0.1:%2$d" }
        gossip = { addr = "127.0.0.1:%3$d", client_addr = "127.0.0.1:0", plaintext = true }
        [db]
        path = "%1$s/db"
        schema_paths = ["%1$s/schema.sql"]
        subscriptions_path = "%1$s/subscriptions"
        """
            .formatted(directory, agent.own(), agent.gossip()));
    var node = new NodeWithColumn(agent, directory.resolve("subscriptions"), fleet);
    node.start();
    fleet.load(node.client());
    agent.process().stop();
    return node;
  }

  /// Starts a new process, which has no live queries.
  NodeWithColumn start() throws IOException, InterruptedException {
    TempDirectory.delete(subscriptions);
    agent.process().start();
    agent.await("serve its tables", this::servesTables);
    return this;
  }

  private boolean servesTables() {
    try {
      client().query(Statement.of("SELECT count(*) FROM hosts"), null, _ -> {});
      return true;
    } catch (ClientException _) {
      return false;
    }
  }

  @Override
  public Agent agent() {
    return agent;
  }

  @Override
  public @Nullable String token() {
    return null;
  }

  @Override
  public String routes() {
    return "SELECT m.id, m.app, m.ip, p.port, h.region FROM machines m"
        + " JOIN ports p ON p.machine = m.id JOIN hosts h ON h.name = m.host"
        + " WHERE m.state = 'started' AND h.up = 1";
  }

  @Override
  public void failHosts() {
    String sql = "UPDATE hosts SET up = 0 WHERE CAST(substr(name, 7) AS INTEGER) < ?";
    client().transact(List.of(Statement.of(sql, fleet.failingHosts())), null);
  }

  @Override
  public void restoreHosts() {
    client().transact(List.of(Statement.of("UPDATE hosts SET up = 1 WHERE up = 0")), null);
  }

  @Override
  public Map<String, Double> sideEffects() {
    return Map.of(); // It has neither discovery nor peers.
  }

  /// Kills the process. The database remains for the next [#start].
  @Override
  public void close() {
    try {
      agent.process().crash();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
