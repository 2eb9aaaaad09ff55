package dev.verdigris.cli.devcluster;

import dev.verdigris.cli.nodes.ClusterDirectory;
import dev.verdigris.cli.nodes.Link;
import dev.verdigris.cli.nodes.LocalCluster;
import dev.verdigris.cli.nodes.Topology;
import dev.verdigris.cli.output.Terminal;
import dev.verdigris.cli.service.Signals;
import dev.verdigris.cli.support.CliCommand;
import dev.verdigris.cli.support.CliEnvironment;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.net.tls.TlsException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Runs a local cluster until a termination signal arrives, then stops all nodes and exits with 0.
@Command(
    name = "devcluster",
    description =
        "Run a local development cluster from a topology file or with a random topology. Press"
            + " Ctrl-C to stop all nodes.")
public final class DevclusterCommand extends CliCommand implements Callable<Integer> {
  private static final String STATE_VARIABLE = "CORRO_DEVCLUSTER_STATE_DIR";
  private static final String SCHEMA_VARIABLE = "CORRO_DEVCLUSTER_SCHEMA_DIR";

  /// The only topology type of `corro-devcluster`, whose command line has this word before the
  /// file.
  private static final Path SIMPLE = Path.of("simple");

  /// The upper bound of a generated seed. It is small because users retype the seed.
  private static final int SEED_BOUND = 10_000;

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "TOPOLOGY",
      description =
          "File with one link per line. A -> B makes node A join through node B, and A -> B 50ms"
              + " 1%% also sets the latency and packet loss between them.")
  private @Nullable Path topologyFile;

  @Parameters(index = "1", arity = "0..1", hidden = true)
  private @Nullable Path fileAfterType;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description =
          "Generate a random topology with N nodes instead of reading a file. N is from 1 to "
              + LocalCluster.NODES_MAX
              + ".")
  private @Nullable Integer nodes;

  @Option(
      names = "--regions",
      paramLabel = "N",
      description =
          "Run up to 6 regions with service discovery, each with a gateway and --nodes hosts"
              + " (default: 1). --latency (default: 40ms) and --loss apply between the regions.")
  private @Nullable Integer regions;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description =
          "Seed for the random topology and for packet loss (default: a random seed, which --nodes"
              + " prints).")
  private @Nullable Long seed;

  @Option(
      names = "--latency",
      paramLabel = "TIME",
      description =
          "One-way latency, such as 50ms, for links that do not specify one (default: 0ms).")
  private @Nullable String latency;

  @Option(
      names = "--loss",
      paramLabel = "PERCENT",
      description = "Packet loss, such as 1%%, for links that do not specify it (default: 0%%).")
  private String loss = "0%";

  @Option(
      names = {"-d", "--statedir"},
      paramLabel = "DIR",
      description =
          "Directory that keeps the nodes' data between runs (default: $"
              + STATE_VARIABLE
              + ", or a temporary directory).")
  private @Nullable Path stateDirectory;

  @Option(
      names = {"-s", "--schemadir"},
      paramLabel = "DIR",
      description =
          "Directory with the schema files for all nodes (default: $"
              + SCHEMA_VARIABLE
              + "). Without it, tables created with DDL are replicated to all nodes.")
  private @Nullable Path schemaDirectory;

  @Option(
      names = "--discovery",
      description =
          "Enable service discovery. If the ports are free, the nodes serve DNS on 8600, 8601 and"
              + " so on, and the Consul API on 8500, 8501 and so on.")
  private boolean discovery;

  DevclusterCommand() {}

  @Override
  public Integer call() throws IOException, TlsException, InterruptedException {
    long effectiveSeed = seed == null ? ThreadLocalRandom.current().nextInt(SEED_BOUND) : seed;
    RegionLayout layout = regions == null ? null : regionLayout(regions);
    Topology topology = layout == null ? topology(effectiveSeed) : layout.topology(defaultLink());
    MemoryCheck.require(topology.nodes().size());
    Path state = optionOrVariable(stateDirectory, STATE_VARIABLE);
    Path schema = optionOrVariable(schemaDirectory, SCHEMA_VARIABLE);
    if (schema != null && !Files.exists(schema)) {
      throw new CommandFailedException("the schema directory " + schema + " does not exist");
    }
    PrintWriter out = out();
    if (nodes != null && layout == null) {
      out.print("Generated with --seed " + effectiveSeed + ":\n");
      topology
          .joins()
          .forEach((node, bootstrapPeers) ->
              bootstrapPeers.forEach(other -> out.print("    " + node + " -> " + other + "\n")));
      out.flush();
    }
    boolean isColored = Terminal.isStandardOutput() && System.getenv("NO_COLOR") == null;
    var console = new DevclusterRunner.Console(out, err(), CliEnvironment.launcher(), isColored);
    try (LocalCluster cluster =
            LocalCluster.open(
                state == null ? null : ClusterDirectory.persistent(state), topology,
                schema == null ? null : schema.toAbsolutePath(), effectiveSeed);
        var runner = new DevclusterRunner(cluster, topology, console)) {
      if (layout != null) {
        cluster.setExtraConfig(node -> layout.config(node, cluster.nodes()));
      }
      if (discovery || layout != null) {
        cluster.setDiscovery(LocalCluster.Discovery.DEFAULT_PORTS);
      }
      runUntilStopped(runner, schema != null);
    }
    return ExitCode.OK;
  }

  private static @Nullable Path optionOrVariable(@Nullable Path option, String variable) {
    String value = System.getenv(variable);
    return option != null || value == null || value.isBlank() ? option : Path.of(value);
  }

  private RegionLayout regionLayout(int count) {
    int hosts = Objects.requireNonNullElse(nodes, 1);
    boolean fits =
        count <= RegionLayout.NAMES.size() && count * (hosts + 1L) <= LocalCluster.NODES_MAX;
    if (topologyFile != null || count < 1 || hosts < 1 || !fits) {
      throw usageError(
          "--regions takes 1 to 6 regions of at most 32 processes in total, and no topology file");
    }
    return new RegionLayout(count, hosts);
  }

  private Topology topology(long effectiveSeed) throws IOException {
    if (fileAfterType != null && !SIMPLE.equals(topologyFile)) {
      throw usageError("Specify only one topology file");
    }
    Path file = fileAfterType == null ? topologyFile : fileAfterType;
    Link defaultLink = defaultLink();
    if (file != null && nodes == null) {
      return TopologyFile.read(file, defaultLink);
    }
    if (file != null || nodes == null) {
      throw usageError("Specify either a topology file or --nodes N");
    }
    if (nodes < 1 || nodes > LocalCluster.NODES_MAX) {
      throw usageError("--nodes must be between 1 and " + LocalCluster.NODES_MAX);
    }
    return RandomTopology.generate(nodes, effectiveSeed, defaultLink);
  }

  private Link defaultLink() {
    try {
      String delay = Objects.requireNonNullElse(latency, regions == null ? "0ms" : "40ms");
      return new Link(LinkSpecParser.delay(delay), LinkSpecParser.loss(loss));
    } catch (IllegalArgumentException invalid) {
      throw usageError(invalid.getMessage());
    }
  }

  /// Runs the cluster, and exits with 0 after a signal. The JVM would otherwise exit with 128 plus
  /// the signal number, even after a clean shutdown.
  private static void runUntilStopped(DevclusterRunner runner, boolean hasSchema)
      throws IOException, InterruptedException {
    var stop =
        new Thread(
            () -> {
              Signals.forceExitOnNextSignal();
              runner.close();
              Runtime.getRuntime().halt(ExitCode.OK);
            },
            "stop");
    Runtime.getRuntime().addShutdownHook(stop);
    try {
      runner.run(hasSchema);
    } finally {
      try {
        Runtime.getRuntime().removeShutdownHook(stop);
      } catch (IllegalStateException _) {
        // The hook is already running and will end the process.
      }
    }
  }
}
