package dev.verdigris.agent;

import dev.verdigris.admin.AdminRequest;
import dev.verdigris.client.AdminClient;
import dev.verdigris.client.RowSink;
import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.component.config.Types;
import dev.verdigris.config.Config;
import dev.verdigris.io.ReservedPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Regions and their global cluster in this process, with real sockets and files. Each node has its
/// own loopback address, and is reached through proxies that can cut it off. Tables that are created
/// with DDL replicate within their cluster.
final class Regions implements AutoCloseable {
  private static final String GLOBAL = "";

  /// The two nodes of a gateway host. The bridge runs in `global`.
  record Gateway(Node regional, Node global) {
    void stop() {
      global.stop();
      regional.stop();
    }
  }

  private final Path directory;
  private final List<Node> nodes = new ArrayList<>();

  Regions(Path directory) {
    this.directory = directory;
  }

  /// Starts a node that joins the earlier ones of a cluster.
  ///
  /// @param toml further sections of its configuration
  Node addHost(String cluster, String toml) throws Exception {
    var node = new Node(cluster, cluster);
    node.start(toml + "\n[bridge]\nregion = \"" + cluster + "\"\n");
    return node;
  }

  /// @param gatewayToml continues the section `[bridge]`
  Gateway addGateway(String region, String regionalToml, String gatewayToml) throws Exception {
    return addGateway(addHost(region, regionalToml), region, gatewayToml);
  }

  /// Makes a host a gateway, which is named like its global node.
  Gateway addGateway(Node regional, String region, String toml) throws Exception {
    var global = new Node(GLOBAL, region + "-gateway");
    global.start(
        """
        [bridge]
        region = "%s"
        name = "%s"
        regional.url = "http://127.0.0.1:%d"
        global.url = "http://127.0.0.1:%d"
        """
                .formatted(region, global.name, regional.api.port(), global.api.port())
            + toml);
    return new Gateway(regional, global);
  }

  /// Drops all traffic between these nodes and the others.
  void cutOff(Node... side) {
    for (Node inside : side) {
      for (Node outside : nodes) {
        if (!List.of(side).contains(outside)) {
          inside.gossip.block(outside.host);
          outside.gossip.block(inside.host);
        }
      }
    }
  }

  void heal() {
    nodes.forEach(node -> node.gossip.heal());
  }

  @Override
  public void close() throws IOException {
    nodes.forEach(node -> node.api.thaw());
    nodes.reversed().forEach(Node::stop);
    for (Node node : nodes) {
      node.gossip.close();
      node.api.close();
    }
  }

  /// A node that can be stopped and started again.
  final class Node {
    final String name;

    /// The proxy through which the bridge reaches this node.
    final TcpProxy api = new TcpProxy(() -> agent().apiAddresses().getFirst());

    private final String cluster;
    private final InetAddress host = InetAddress.ofLiteral("127.0.2." + (nodes.size() + 1));
    private final UdpProxy gossip;
    private final String settings;
    private String toml = "";
    private volatile @Nullable Agent agent;

    private Node(String cluster, String prefix) throws IOException {
      this.cluster = cluster;
      this.name = prefix + "-" + (nodes.size() + 1);
      var bind = new InetSocketAddress(host, ReservedPort.reserve().number());
      gossip = new UdpProxy(new InetSocketAddress("127.0.3." + (nodes.size() + 1), 0), bind);
      settings =
          """
          db.path = "%1$s/db.sqlite"
          admin.uds_path = "%1$s/admin.sock"
          api.bind_addr = "127.0.0.1:0"
          [gossip]
          plaintext = true
          bind_addr = %2$s
          external_addr = %3$s
          client_addr = "%4$s:0"
          bootstrap = [%5$s]
          """
              .formatted(
                  directory.resolve(name),
                  Types.quoted(bind),
                  Types.quoted(gossip.address()),
                  host.getHostAddress(),
                  nodes.stream()
                      .filter(peer -> peer.cluster.equals(cluster))
                      .map(peer -> Types.quoted(peer.gossip.address()))
                      .collect(Collectors.joining(", ")));
      nodes.add(this);
    }

    private void start(String sections) throws AgentException, InterruptedException {
      toml = sections;
      agent = Agent.start(Config.parse(settings + toml, name, Map.of()));
    }

    void start() throws AgentException, InterruptedException {
      start(toml);
    }

    /// Restarts the node with another `bridge.region`.
    void rename(String region) throws AgentException, InterruptedException {
      stop();
      start(toml.replaceFirst("region = \".*\"", "region = \"" + region + "\""));
    }

    void stop() {
      Agent running = agent;
      if (running != null) {
        running.close();
        agent = null;
      }
    }

    Agent agent() {
      return Objects.requireNonNull(agent, name + " is stopped");
    }

    VerdigrisClient client() {
      int port = agent().apiAddresses().getFirst().getPort();
      return new VerdigrisClient(URI.create("http://127.0.0.1:" + port), null);
    }

    /// Runs statements in one transaction.
    void execute(String... statements) {
      client().transact(Stream.of(statements).map(Statement::of).toList(), null);
    }

    /// Returns each row as its values, separated by `|`.
    List<String> query(String sql) {
      var rows = new ArrayList<String>();
      RowSink sink =
          row -> rows.add(row.stream().map(String::valueOf).collect(Collectors.joining("|")));
      client().query(Statement.of(sql), null, sink);
      return rows;
    }

    List<@Nullable Object> ask(AdminRequest request) {
      try (var admin = AdminClient.connect(directory.resolve(name).resolve("admin.sock"))) {
        return request.send(admin);
      }
    }

    /// Returns the node's problems as `CODE: MESSAGE`, one per line.
    String problems() {
      return agent().node().problems().list().stream()
          .map(problem -> problem.code().code() + ": " + problem.message())
          .collect(Collectors.joining("\n"));
    }
  }
}
