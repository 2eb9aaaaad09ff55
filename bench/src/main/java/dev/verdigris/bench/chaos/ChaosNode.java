package dev.verdigris.bench.chaos;

import dev.verdigris.cli.nodes.JavaCommand;
import dev.verdigris.cli.nodes.Polling;
import dev.verdigris.cli.nodes.Ports;
import dev.verdigris.client.ClientException;
import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A node process with its configuration, data directory and log. Any thread may send it queries;
/// the other methods belong to the thread that injects faults.
final class ChaosNode {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(30);

  private final String name;
  private final Path directory;
  private final Ports ports;
  private final int postgresPort;
  private final VerdigrisClient client;
  private @Nullable Path launcher;
  private @Nullable Process process;

  ChaosNode(String name, Path directory, Ports ports, int postgresPort) {
    this.name = name;
    this.directory = directory;
    this.ports = ports;
    this.postgresPort = postgresPort;
    this.client = new VerdigrisClient(URI.create("http://127.0.0.1:" + ports.api()), null);
  }

  void configure(List<ChaosNode> bootstrapPeers) throws IOException {
    String bootstrap =
        bootstrapPeers.stream()
            .filter(peer -> !peer.name.equals(name))
            .map(peer -> "\"127.0.0.1:" + peer.ports.advertised() + "\"")
            .collect(Collectors.joining(", "));
    Files.createDirectories(directory);
    Files.writeString(
        directory.resolve("verdigris.toml"),
        """
        paths.relative_to = "file"
        db.path = "data/state.db"
        admin.uds_path = "admin.sock"
        api.bind_addr = "127.0.0.1:%d"
        api.pg = { bind_addr = "127.0.0.1:%d", trust = true }

        [gossip]
        plaintext = true
        bind_addr = "127.0.0.1:%d"
        client_addr = "127.0.0.1:%d"
        external_addr = "127.0.0.1:%d"
        bootstrap = [%s]
        """
            .formatted(
                ports.api(),
                postgresPort,
                ports.gossip(),
                ports.source(),
                ports.advertised(),
                bootstrap));
  }

  /// Selects the build for the next start.
  ///
  /// @param other the launcher of another release, or null for the build under test
  void useLauncher(@Nullable Path other) {
    launcher = other;
  }

  /// Starts the process and waits until it answers queries.
  void start() throws IOException, InterruptedException {
    List<String> arguments =
        List.of("agent", "--until-eof", "--config", directory + "/verdigris.toml");
    var command = new ArrayList<String>();
    if (launcher == null) {
      command.addAll(JavaCommand.with(arguments));
    } else {
      command.add(launcher.toString());
      command.addAll(arguments);
    }
    Process started = new ProcessBuilder(command).redirectErrorStream(true).start();
    process = started;
    // The log goes through a pipe, so that a file size limit on the node does not cut it off.
    Thread.ofPlatform().daemon().name(name + "-log").start(() -> copyLog(started));
    if (!Polling.until(() -> !started.isAlive() || answers(), POLL_INTERVAL, START_TIMEOUT)
        || !started.isAlive()) {
      throw new ViolationException(name + " did not start; see " + log());
    }
  }

  private void copyLog(Process source) {
    try (InputStream in = source.getInputStream();
        OutputStream out =
            Files.newOutputStream(log(), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      in.transferTo(out);
    } catch (IOException _) {
      // Killing the process closes the pipe.
    }
  }

  private boolean answers() {
    try {
      return !query("SELECT 1").isEmpty();
    } catch (ClientException _) {
      return false;
    }
  }

  boolean isRunning() {
    return process != null && process.isAlive();
  }

  void kill() throws InterruptedException {
    if (process != null) {
      process.toHandle().destroyForcibly();
      process.waitFor();
    }
  }

  /// Shuts the node down gracefully, which moves all data from the log to the database file.
  void stop() throws InterruptedException {
    if (process != null) {
      process.toHandle().destroy();
      if (!process.waitFor(STOP_TIMEOUT)) {
        throw new ViolationException(name + " did not shut down; see " + log());
      }
    }
  }

  void pause() throws IOException, InterruptedException {
    control("kill", "-STOP", pid());
  }

  void resume() throws IOException, InterruptedException {
    control("kill", "-CONT", pid());
  }

  /// Makes every write beyond the given file offset fail.
  ///
  /// @param bytes a number, or `unlimited`
  void limitFileSize(String bytes) throws IOException, InterruptedException {
    control("prlimit", "--pid", pid(), "--fsize=" + bytes + ":");
  }

  private String pid() {
    if (process == null) {
      throw new IllegalStateException(name + " was never started");
    }
    return Long.toString(process.pid());
  }

  private void control(String... command) throws IOException, InterruptedException {
    if (isRunning() && new ProcessBuilder(command).start().waitFor() != 0 && isRunning()) {
      throw new IOException("command failed: " + String.join(" ", command));
    }
  }

  /// @throws ClientException if the node is unreachable or rejects the query
  List<List<@Nullable Object>> query(String sql, Object... parameters) {
    var rows = new ArrayList<List<@Nullable Object>>();
    client.query(Statement.of(sql, parameters), QUERY_TIMEOUT, rows::add);
    return rows;
  }

  /// Returns the first column of a query's result as strings.
  List<String> column(String sql, Object... parameters) {
    return query(sql, parameters).stream().map(row -> String.valueOf(row.getFirst())).toList();
  }

  String name() {
    return name;
  }

  VerdigrisClient client() {
    return client;
  }

  Ports ports() {
    return ports;
  }

  String jdbcUrl() {
    return "jdbc:postgresql://127.0.0.1:"
        + postgresPort
        + "/verdigris?user=chaos&sslmode=disable&socketTimeout=30&loginTimeout=30";
  }

  /// Returns the directory that stands for the node's disk.
  Path disk() {
    return directory.resolve("data");
  }

  Path database() {
    return disk().resolve("state.db");
  }

  Path log() {
    return directory.resolve("agent.log");
  }
}
