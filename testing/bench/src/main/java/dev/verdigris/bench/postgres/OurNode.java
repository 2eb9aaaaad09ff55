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
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A node as users start it, with its default settings.
final class OurNode implements Server {
  private static final Duration START_MAX = Duration.ofMinutes(3);
  private static final Duration STOP_MAX = Duration.ofSeconds(30);
  private static final Duration BETWEEN_LOOKS = Duration.ofMillis(50);

  private final Path folder;
  private final int port;
  private final int httpPort;
  private final int gossipPort;
  private final Process process;

  private OurNode(Path folder, int port, int httpPort, int gossipPort, Process process) {
    this.folder = folder;
    this.port = port;
    this.httpPort = httpPort;
    this.gossipPort = gossipPort;
    this.process = process;
  }

  /// @param folder that is there and empty
  /// @param peers whose cluster it joins
  static OurNode start(Path folder, String schema, List<OurNode> peers)
      throws IOException, InterruptedException {
    int port = Server.freePort();
    int httpPort = Server.freePort();
    int gossipPort = Server.freePort();
    String bootstrap =
        peers.stream()
            .map(peer -> "\"" + HOST + ":" + peer.gossipPort + "\"")
            .collect(Collectors.joining(", "));
    Files.writeString(folder.resolve("schema.sql"), schema + ";\n");
    Path config = folder.resolve("config.toml");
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
        """
            .formatted(folder, HOST, gossipPort, httpPort, port, bootstrap));
    Process process =
        new ProcessBuilder(command("agent", "--config", config.toString()))
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("log").toFile())
            .start();
    var node = new OurNode(folder, port, httpPort, gossipPort, process);
    long deadline = System.nanoTime() + START_MAX.toNanos();
    while (!node.answers()) {
      if (!process.isAlive() || System.nanoTime() - deadline > 0) {
        node.close();
        throw new IllegalStateException(
            "the node does not serve:\n" + Files.readString(folder.resolve("log")));
      }
      Thread.sleep(BETWEEN_LOOKS);
    }
    return node;
  }

  /// With all that the second compiler can do, unlike nodes that only help.
  private static List<String> command(String... arguments) {
    String launcher = System.getProperty(JavaCommand.LAUNCHER);
    return launcher == null
        ? JavaCommand.with(List.of(arguments))
        : Stream.concat(Stream.of(launcher), Stream.of(arguments)).toList();
  }

  private boolean answers() {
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

  URI api() {
    return URI.create("http://" + HOST + ":" + httpPort);
  }

  /// The database's.
  Path file() {
    return folder.resolve("db");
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
      if (process.waitFor(STOP_MAX.toSeconds(), TimeUnit.SECONDS)) {
        return;
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    process.destroyForcibly();
  }
}
