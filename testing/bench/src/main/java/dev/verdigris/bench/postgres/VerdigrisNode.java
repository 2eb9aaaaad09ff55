package dev.verdigris.bench.postgres;

import dev.verdigris.cli.nodes.JavaCommand;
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
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A Verdigris node with default settings, started the way users start it.
public final class VerdigrisNode implements Server {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final Path directory;
  private final int port;
  private final int httpPort;
  private final int gossipPort;
  private final Process process;

  private VerdigrisNode(Path directory, int port, int httpPort, int gossipPort, Process process) {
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
    return start(directory, schema, peers, command(), "");
  }

  /// Starts a single node whose PostgreSQL sessions use the given SQL dialect.
  static VerdigrisNode startWithDialect(Path directory, String schema, String dialect)
      throws IOException, InterruptedException {
    return start(directory, schema, List.of(), command(), "dialect = \"" + dialect + '"');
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
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile())
            .start();
    var node = new VerdigrisNode(directory, port, httpPort, gossipPort, process);
    long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
    while (!node.acceptsConnections()) {
      if (!process.isAlive() || System.nanoTime() - deadline > 0) {
        node.close();
        throw new IllegalStateException(
            "the node failed to start:\n" + Files.readString(directory.resolve("log")));
      }
      Thread.sleep(POLL_INTERVAL);
    }
    return node;
  }

  /// Returns the command line. Unlike auxiliary test nodes, measured nodes run with the C2 JIT
  /// compiler.
  public static List<String> command(String... arguments) {
    String launcher = System.getProperty(JavaCommand.LAUNCHER);
    return launcher == null
        ? JavaCommand.with(List.of(arguments))
        : Stream.concat(Stream.of(launcher), Stream.of(arguments)).toList();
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
    return process.info().totalCpuDuration().orElse(Duration.ZERO);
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
  public String name() {
    return "Verdigris";
  }

  @Override
  public void close() {
    process.destroy();
    try {
      if (process.waitFor(STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        return;
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    process.destroyForcibly();
  }
}
