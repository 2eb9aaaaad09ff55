package dev.verdigris.bench.discovery;

import dev.verdigris.bench.harness.Agent;
import dev.verdigris.bench.harness.Cluster;
import dev.verdigris.bench.harness.ProductSandbox;
import dev.verdigris.bench.harness.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;

/// Configures and starts the two products that the benchmark compares.
public final class Products {
  private static final String CONSUL_VERSION = "1.7.3";

  private Products() {}

  /// Starts Verdigris nodes as users start them. Only the limits on registrations are raised.
  ///
  /// @param name the prefix of the nodes' names and directories
  public static Cluster startVerdigris(ProductSandbox sandbox, String name, int size)
      throws IOException, InterruptedException {
    return startVerdigris(sandbox, name, size, size);
  }

  /// Starts only the first nodes. The others join them when the caller starts their processes.
  static Cluster startVerdigris(ProductSandbox sandbox, String name, int size, int started)
      throws IOException, InterruptedException {
    return startVerdigris(sandbox, name, size, started, "");
  }

  /// @param settings further lines of the configuration, which continue the table `[discovery]`
  static Cluster startVerdigris(
      ProductSandbox sandbox, String name, int size, int started, String settings)
      throws IOException, InterruptedException {
    return startBuild(sandbox, Programs.verdigris(), name, size, started, settings);
  }

  /// @param program the command line that runs `verdigris`
  static Cluster startBuild(
      ProductSandbox sandbox,
      List<String> program,
      String name,
      int size,
      int started,
      String settings)
      throws IOException, InterruptedException {
    IntFunction<Path> configs = i -> sandbox.directory().resolve(name + i, "config.toml");
    Cluster cluster =
        Cluster.of(
            size,
            i ->
                sandbox.server(
                    name + i + ".log", "TERM", Programs.agent(program, configs.apply(i))));
    var first = new Cluster(cluster.agents().subList(0, started));
    for (int i = 0; i < size; i++) {
      Path directory = Files.createDirectory(sandbox.directory().resolve(name + i));
      Agent agent = cluster.agents().get(i);
      Files.writeString(
          configs.apply(i),
          """
          db.path = "%1$s/db"
          admin.uds_path = "%1$s/admin.sock"
          api.bind_addr = "127.0.0.1:%2$d"
          telemetry.prometheus.bind_addr = "127.0.0.1:%3$d"
          gossip = { bind_addr = "127.0.0.1:%4$d", plaintext = true, bootstrap = [%5$s] }

          [discovery]
          node_name = "%6$s"
          max_services = 1000000
          max_checks = 1000000
          consul_api_addr = "127.0.0.1:%7$d"
          dns_addr = "127.0.0.1:%8$d"
          """
                  .formatted(
                      directory,
                      agent.own(),
                      agent.metrics(),
                      agent.gossip(),
                      first.peersOf(agent),
                      name + i,
                      agent.http(),
                      agent.dns())
              + settings);
    }
    first.start();
    first.awaitHealthy();
    return cluster;
  }

  /// Starts Consul agents. The first three are servers, with the Raft timing that Consul recommends.
  public static Cluster startConsul(ProductSandbox sandbox, Path program, int size)
      throws IOException, InterruptedException {
    IntFunction<Path> configs = i -> sandbox.directory().resolve("consul" + i + ".json");
    Cluster cluster =
        Cluster.of(
            size,
            i ->
                sandbox.server(
                    "consul" + i + ".log",
                    "TERM",
                    List.of(
                        program.toString(), "agent", "-config-file", configs.apply(i).toString())));
    for (int i = 0; i < size; i++) {
      Agent agent = cluster.agents().get(i);
      Files.writeString(
          configs.apply(i),
          """
          {
            "node_name": "consul%1$d", "data_dir": "%2$s/consul%1$d-%7$d",
            %8$s "performance": {"raft_multiplier": 1},
            "bind_addr": "127.0.0.1", "client_addr": "127.0.0.1",
            "retry_join": [%3$s], "retry_interval": "1s",
            "disable_update_check": true, "disable_anonymous_signature": true,
            "ports": {"http": %4$d, "dns": %5$d, "server": %6$d, "serf_lan": %7$d, "serf_wan": -1}
          }
          """
              .formatted(
                  i,
                  sandbox.directory(),
                  cluster.peersOf(agent),
                  agent.http(),
                  agent.dns(),
                  agent.own(),
                  agent.gossip(),
                  i < 3 ? "\"server\": true, \"bootstrap_expect\": 3," : ""));
    }
    cluster.start();
    cluster.awaitHealthy();
    return cluster;
  }

  /// Returns the pinned Consul, which is installed from conda-forge on first use. The client suite
  /// in `testing/discovery` uses the same directory.
  static Path installConsul(ProductSandbox sandbox) throws IOException, InterruptedException {
    Path prefix = sandbox.programs().resolve("consul-" + CONSUL_VERSION);
    Path program = prefix.resolve("bin/consul");
    if (!Files.isExecutable(program)) {
      sandbox.reportProgress("installing Consul " + CONSUL_VERSION + " in " + prefix);
      try {
        sandbox.run(
            new ProcessBuilder(
                "micromamba",
                "create",
                "-qy",
                "--prefix",
                prefix.toString(),
                "--override-channels",
                "--channel",
                "conda-forge",
                "consul=" + CONSUL_VERSION));
      } catch (IOException failure) {
        throw new IOException(
            "cannot install Consul; install micromamba or specify --consul: "
                + failure.getMessage(),
            failure);
      }
    }
    return program;
  }
}
