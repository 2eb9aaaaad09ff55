package dev.verdigris.bench.harness;

import dev.verdigris.cli.nodes.Polling;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A Verdigris node or a Consul agent, with its ports on loopback.
///
/// @param http the port of the Consul API
/// @param own the port of Verdigris's own API, or of Consul's RPC server
/// @param metrics the port of Verdigris's metrics
public record Agent(ServerProcess process, int http, int dns, int own, int metrics, int gossip) {
  public static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /// A condition that may fail while an agent starts.
  public interface Condition {
    boolean isMet() throws IOException;
  }

  /// Reserves the ports for a process that has not started.
  public static Agent withReservedPorts(ServerProcess process) {
    List<Integer> ports = ProductSandbox.reservePorts(5);
    return new Agent(process, ports.get(0), ports.get(1), ports.get(2), ports.get(3), ports.get(4));
  }

  /// Returns this unstarted Verdigris node with a memory limit as its setting.
  ///
  /// @param directory contains the node's configuration
  public Agent withMemoryLimit(ProductSandbox sandbox, Path directory, long mebibytes) {
    return startedBy(sandbox, directory, List.of("env", "VERDIGRIS_MEMORY_LIMIT_MIB=" + mebibytes));
  }

  /// Returns this unstarted Verdigris node with a wrapper command, which must execute its arguments.
  public Agent startedBy(ProductSandbox sandbox, Path directory, List<String> wrapper) {
    var command = new ArrayList<>(wrapper);
    command.addAll(
        Programs.verdigris("agent", "--config", directory.resolve("config.toml").toString()));
    return new Agent(
        sandbox.server(directory.getFileName() + "-wrapped.log", "TERM", command),
        http,
        dns,
        own,
        metrics,
        gossip);
  }

  public String get(String path) throws IOException {
    try (var connection = new HttpConnection(http)) {
      return connection.call("GET", path, "");
    }
  }

  public void put(String path, String body) throws IOException {
    try (var connection = new HttpConnection(http)) {
      connection.call("PUT", path, body);
    }
  }

  public void register(String definition) throws IOException {
    put("/v1/agent/service/register", definition);
  }

  /// @param goal what the agent should do, phrased to follow "did not"
  /// @throws IllegalStateException if the agent exits or the wait times out
  public void await(String goal, Condition condition) throws InterruptedException {
    boolean isMet =
        Polling.until(
            () -> {
              process.requireRunning();
              try {
                return condition.isMet();
              } catch (IOException _) {
                return false;
              }
            },
            POLL_INTERVAL,
            TIMEOUT);
    if (!isMet) {
      throw process.failed("did not " + goal + " within " + TIMEOUT.toSeconds() + " s");
    }
  }

  /// Returns a metric of a Verdigris node.
  public double metric(String name) throws IOException {
    try (var connection = new HttpConnection(metrics)) {
      return connection
          .call("GET", "/metrics", "")
          .lines()
          .filter(line -> line.startsWith(name + " "))
          .map(line -> Double.parseDouble(line.substring(name.length())))
          .findFirst()
          .orElseThrow(() -> new IOException("the node has no metric " + name));
    }
  }

  public double cpuSeconds() {
    return ResourceUsage.cpuSeconds(List.of(process));
  }

  public double memoryMebibytes() {
    return ResourceUsage.memoryBytes(List.of(process)) / (1024.0 * 1024);
  }

  public double peakMebibytes() throws IOException {
    return ResourceUsage.peakMemoryBytes(process) / (1024.0 * 1024);
  }

  public double fileMebibytes() throws IOException {
    return ResourceUsage.fileMemoryBytes(process) / (1024.0 * 1024);
  }
}
