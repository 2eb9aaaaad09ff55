package dev.verdigris.bench.postgres;

import dev.verdigris.bench.harness.Programs;
import dev.verdigris.bench.harness.ServerProcess;
import dev.verdigris.cli.nodes.Polling;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// A Verdigris node with default settings, started the way users start it.
public final class VerdigrisNode implements Server {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final Path directory;
  private final int port;
  private final int httpPort;
  private final int gossipPort;
  private final ServerProcess process;

  private VerdigrisNode(
      Path directory, int port, int httpPort, int gossipPort, ServerProcess process) {
    this.directory = directory;
    this.port = port;
    this.httpPort = httpPort;
    this.gossipPort = gossipPort;
    this.process = process;
  }

  /// Starts a node.
  ///
  /// @param directory an existing empty directory
  /// @param peers the nodes whose cluster it joins
  public static VerdigrisNode start(Path directory, String schema, List<VerdigrisNode> peers)
      throws IOException, InterruptedException {
    return start(directory, schema, peers, Programs.verdigris(), "");
  }

  /// Starts a single node whose PostgreSQL sessions use the given SQL dialect.
  static VerdigrisNode startWithDialect(Path directory, String schema, String dialect)
      throws IOException, InterruptedException {
    return start(
        directory, schema, List.of(), Programs.verdigris(), "dialect = \"" + dialect + '"');
  }

  /// Starts a single node of another build.
  static VerdigrisNode startWithLauncher(Path directory, String schema, Path launcher)
      throws IOException, InterruptedException {
    return start(directory, schema, List.of(), List.of(launcher.toAbsolutePath().toString()), "");
  }

  /// @param listenerSettings further lines for the `[api.pg]` table
  private static VerdigrisNode start(
      Path directory,
      String schema,
      List<VerdigrisNode> peers,
      List<String> launcher,
      String listenerSettings)
      throws IOException, InterruptedException {
    int port = Server.freePort();
    int httpPort = Server.freePort();
    int gossipPort = Server.freePort();
    String bootstrap =
        peers.stream()
            .map(peer -> "\"" + HOST + ":" + peer.gossipPort + "\"")
            .collect(Collectors.joining(", "));
    Files.writeString(directory.resolve("schema.sql"), schema + ";\n");
    Path config = directory.resolve("config.toml");
    Files.writeString(
        config,
        """
        db = { path = "%1$s/db", schema_paths = ["%1$s/schema.sql"] }
        admin = { path = "%1$s/admin.sock" }
        gossip = { addr = "%2$s:%3$d", plaintext = true, bootstrap = [%6$s] }
        [api]
        addr = "%2$s:%4$d"
        [api.pg]
        addr = "%2$s:%5$d"
        trust = true
        %7$s
        """
            .formatted(directory, HOST, gossipPort, httpPort, port, bootstrap, listenerSettings));
    var command = new ArrayList<>(launcher);
    command.addAll(List.of("agent", "--config", config.toString()));
    var process = new ServerProcess(directory.resolve("log"), "TERM", command);
    process.start();
    var node = new VerdigrisNode(directory, port, httpPort, gossipPort, process);
    Polling.until(
        () -> !process.isRunning() || node.acceptsConnections(), POLL_INTERVAL, START_TIMEOUT);
    if (!node.acceptsConnections()) {
      node.close();
      throw process.failed("did not start");
    }
    return node;
  }

  private boolean acceptsConnections() {
    try (var socket = new Socket()) {
      socket.connect(new InetSocketAddress(InetAddress.ofLiteral(HOST), port));
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  @Override
  public int port() {
    return port;
  }

  /// Returns the CPU time that the node has used.
  public Duration cpu() {
    return process.handle().info().totalCpuDuration().orElse(Duration.ZERO);
  }

  public URI api() {
    return URI.create("http://" + HOST + ":" + httpPort);
  }

  /// Returns the database file.
  Path file() {
    return directory.resolve("db");
  }

  @Override
  public String database() {
    return "verdigris";
  }

  @Override
  public void close() {
    process.close();
  }
}
