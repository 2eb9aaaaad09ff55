package dev.verdigris.cli;

import dev.verdigris.cli.devcluster.LinkSpecParser;
import dev.verdigris.cli.devcluster.Memory;
import dev.verdigris.cli.devcluster.Playground;
import dev.verdigris.cli.devcluster.RandomTopology;
import dev.verdigris.cli.devcluster.TopologyFile;
import dev.verdigris.cli.nodes.ClusterFolder;
import dev.verdigris.cli.nodes.Link;
import dev.verdigris.cli.nodes.LocalCluster;
import dev.verdigris.cli.nodes.Topology;
import dev.verdigris.cli.service.Signals;
import dev.verdigris.net.tls.TlsException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Runs a cluster on this machine until it is told to stop, by any signal that ends a process; then
/// it exits with 0, and no node is left.
@Command(
    name = "devcluster",
    description =
        "Run a cluster to play with on this machine: the nodes of a topology file, in"
            + " which each line A -> B says that A joins through B, or a random one. Ctrl-C"
            + " stops all.")
final class DevclusterCommand implements Callable<Integer> {
  private static final String STATE_VARIABLE = "CORRO_DEVCLUSTER_STATE_DIR";
  private static final String SCHEMA_VARIABLE = "CORRO_DEVCLUSTER_SCHEMA_DIR";

  /// The only kind of topology that `corro-devcluster` has, whose name stands before the file.
  private static final Path SIMPLE = Path.of("simple");

  /// What is drawn if no seed is given: short, as people type it again.
  private static final int SEEDS = 10_000;

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "TOPOLOGY",
      description =
          "File with a"
              + " line for each link: A -> B, or A -> B 50ms 1%% with the latency and loss between"
              + " the two.")
  private @Nullable Path topologyFile;

  @Parameters(index = "1", arity = "0..1", hidden = true)
  private @Nullable Path fileBehindKind;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description =
          "Instead of a file: as many nodes"
              + " that join through each other at random, 1 to "
              + LocalCluster.NODES_MAX
              + ".")
  private @Nullable Integer nodes;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description =
          "Chooses through whom the nodes of"
              + " --nodes join, and which packets are lost (a new one, which is printed).")
  private @Nullable Long seed;

  @Option(
      names = "--latency",
      paramLabel = "TIME",
      description =
          "How late packets between nodes"
              + " arrive, one way, such as 50ms, where the file does not say it (0ms).")
  private String latency = "0ms";

  @Option(
      names = "--loss",
      paramLabel = "SHARE",
      description =
          "How many packets between nodes"
              + " are lost, such as 1%%, where the file does not say it (0%%).")
  private String loss = "0%";

  @Option(
      names = {"-d", "--statedir"},
      paramLabel = "DIR",
      description =
          "Folder for all that"
              + " the nodes keep, which they find again next time ($"
              + STATE_VARIABLE
              + ", or a temporary one).")
  private @Nullable Path stateFolder;

  @Option(
      names = {"-s", "--schemadir"},
      paramLabel = "DIR",
      description =
          "Folder with the"
              + " schema files of all nodes ($"
              + SCHEMA_VARIABLE
              + "). Without it, tables that clients make are on all nodes.")
  private @Nullable Path schemaFolder;

  @Spec private CommandSpec spec;

  DevclusterCommand() {}

  @Override
  public Integer call() throws IOException, TlsException, InterruptedException {
    long chance = seed == null ? ThreadLocalRandom.current().nextInt(SEEDS) : seed;
    Topology topology = topology(chance);
    Memory.require(topology.nodes().size());
    Path state = or(stateFolder, STATE_VARIABLE);
    Path schema = or(schemaFolder, SCHEMA_VARIABLE);
    if (schema != null && !Files.exists(schema)) {
      throw new CommandFailed("there is no schema folder " + schema);
    }
    PrintWriter out = spec.commandLine().getOut();
    if (nodes != null) {
      out.print("Drawn with --seed " + chance + ":\n");
      topology
          .joins()
          .forEach(
              (node, through) ->
                  through.forEach(other -> out.print("    " + node + " -> " + other + "\n")));
      out.flush();
    }
    boolean isColoured = Terminal.isStandardOutput() && System.getenv("NO_COLOR") == null;
    var screen =
        new Playground.Screen(
            out, spec.commandLine().getErr(), CliEnvironment.launcher(), isColoured);
    try (LocalCluster cluster =
            LocalCluster.open(
                state == null ? null : ClusterFolder.lasting(state), topology,
                schema == null ? null : schema.toAbsolutePath(), chance);
        var playground = new Playground(cluster, topology, screen)) {
      runUntilStopped(playground, schema != null);
    }
    return ExitCode.OK;
  }

  private static @Nullable Path or(@Nullable Path option, String variable) {
    String value = System.getenv(variable);
    return option != null || value == null || value.isBlank() ? option : Path.of(value);
  }

  private Topology topology(long chance) throws IOException {
    if (fileBehindKind != null && !SIMPLE.equals(topologyFile)) {
      throw misused("One topology file, not two");
    }
    Path file = fileBehindKind == null ? topologyFile : fileBehindKind;
    Link usual = usual();
    if (file != null && nodes == null) {
      return TopologyFile.read(file, usual);
    }
    if (file != null || nodes == null) {
      throw misused("Which nodes? Name a topology file, or give --nodes N");
    }
    if (nodes < 1 || nodes > LocalCluster.NODES_MAX) {
      throw misused("--nodes takes 1 to " + LocalCluster.NODES_MAX);
    }
    return RandomTopology.draw(nodes, chance, usual);
  }

  private Link usual() {
    try {
      return new Link(LinkSpecParser.delay(latency), LinkSpecParser.loss(loss));
    } catch (IllegalArgumentException wrong) {
      throw misused(String.valueOf(wrong.getMessage()));
    }
  }

  private ParameterException misused(String problem) {
    return new ParameterException(spec.commandLine(), problem);
  }

  /// The JVM would report a signal as 128 and its number, also when all was closed in order.
  private static void runUntilStopped(Playground playground, boolean hasSchema)
      throws IOException, InterruptedException {
    var stop =
        new Thread(
            () -> {
              Signals.nextForces();
              playground.close();
              Runtime.getRuntime().halt(ExitCode.OK);
            },
            "stop");
    Runtime.getRuntime().addShutdownHook(stop);
    try {
      playground.run(hasSchema);
    } finally {
      try {
        Runtime.getRuntime().removeShutdownHook(stop);
      } catch (IllegalStateException _) {
        // It is at work, and ends the process.
      }
    }
  }
}
