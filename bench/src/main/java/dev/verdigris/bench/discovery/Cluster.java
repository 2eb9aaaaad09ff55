package dev.verdigris.bench.discovery;

import dev.verdigris.bench.harness.ProductSandbox;
import dev.verdigris.bench.harness.ServerProcess;
import dev.verdigris.cli.nodes.JavaCommand;
import dev.verdigris.cli.nodes.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Running agents of one product.
record Cluster(List<Agent> agents) {
  private static final String CONSUL_VERSION = "1.7.3";

  /// Starts Verdigris nodes as users start them. Only the limits on registrations are raised.
  ///
  /// @param name the prefix of the nodes' names and directories
  static Cluster startVerdigris(ProductSandbox sandbox, String name, int size)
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
    List<Ports> ports = Ports.reserve(2 * size);
    var agents = new ArrayList<Agent>();
    for (int i = 0; i < size; i++) {
      Path directory = Files.createDirectory(sandbox.directory().resolve(name + i));
      Path config = directory.resolve("config.toml");
      List<String> command = verdigris(List.of("agent", "--config", config.toString()));
      Agent agent = agent(sandbox.server(name + i + ".log", "TERM", command), ports, i);
      Files.writeString(
          config,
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
                      gossipPort(ports, i),
                      peers(ports.subList(0, 2 * started), i),
                      name + i,
                      agent.http(),
                      agent.dns())
              + settings);
      agents.add(agent);
    }
    start(agents.subList(0, started));
    return new Cluster(List.copyOf(agents));
  }

  /// Returns the command line that runs `verdigris`.
  static List<String> verdigris(List<String> arguments) {
    String launcher = System.getProperty(JavaCommand.LAUNCHER);
    return launcher == null
        ? JavaCommand.with(arguments)
        : Stream.concat(Stream.of(launcher), arguments.stream()).toList();
  }

  /// Starts Consul agents. The first three are servers, with the Raft timing that Consul recommends.
  static Cluster startConsul(ProductSandbox sandbox, Path program, int size)
      throws IOException, InterruptedException {
    List<Ports> ports = Ports.reserve(2 * size);
    var agents = new ArrayList<Agent>();
    for (int i = 0; i < size; i++) {
      Path config = sandbox.directory().resolve("consul" + i + ".json");
      var command = List.of(program.toString(), "agent", "-config-file", config.toString());
      Agent agent = agent(sandbox.server("consul" + i + ".log", "TERM", command), ports, i);
      Files.writeString(
          config,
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
                  peers(ports, i),
                  agent.http(),
                  agent.dns(),
                  agent.own(),
                  gossipPort(ports, i),
                  i < 3 ? "\"server\": true, \"bootstrap_expect\": 3," : ""));
      agents.add(agent);
    }
    return start(agents);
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

  /// @param ports two consecutive elements for each agent
  private static Agent agent(ServerProcess process, List<Ports> ports, int number) {
    Ports own = ports.get(2 * number);
    return new Agent(
        process, own.consulApi(), own.dns(), own.api(), ports.get(2 * number + 1).api());
  }

  /// Returns a port that is free for both UDP and TCP, as Consul's gossip requires.
  private static int gossipPort(List<Ports> ports, int number) {
    return ports.get(2 * number + 1).dns();
  }

  private static String peers(List<Ports> ports, int number) {
    return IntStream.range(0, ports.size() / 2)
        .filter(other -> other != number)
        .mapToObj(other -> "\"127.0.0.1:" + gossipPort(ports, other) + "\"")
        .collect(Collectors.joining(", "));
  }

  private static Cluster start(List<Agent> agents) throws IOException, InterruptedException {
    for (Agent agent : agents) {
      agent.process().start();
    }
    var cluster = new Cluster(List.copyOf(agents));
    cluster.awaitHealthy();
    return cluster;
  }

  /// Waits until every agent reports all agents as alive.
  void awaitHealthy() throws InterruptedException {
    for (Agent agent : agents) {
      agent.await(
          "find its peers",
          () ->
              agent.get("/v1/health/state/passing").split("serfHealth", -1).length > agents.size());
    }
  }

  /// Returns the agents, starting with Consul's leader, which answers without an RPC.
  List<Agent> leaderFirst() throws IOException {
    List<Agent> followers = followers();
    return agents.stream().sorted(Comparator.comparing(followers::contains)).toList();
  }

  /// Returns the agents other than Consul's leader. For Verdigris, these are all.
  List<Agent> followers() throws IOException {
    String leader = agents.getFirst().get("/v1/status/leader");
    return agents.stream().filter(agent -> !leader.contains(":" + agent.own() + "\"")).toList();
  }

  /// Registers the instances of a service with the agents in turn, and waits until all list them.
  void register(Service service) throws IOException, InterruptedException {
    for (int i = 0; i < service.instances(); i++) {
      agents.get(i % agents.size()).register(service.definition(i));
    }
    for (Agent agent : agents) {
      agent.awaitListed(service);
    }
  }

  void kill() throws InterruptedException {
    for (Agent agent : agents) {
      agent.process().crash();
    }
  }

  double cpuSeconds() {
    return agents.stream().mapToDouble(Agent::cpuSeconds).sum();
  }
}
