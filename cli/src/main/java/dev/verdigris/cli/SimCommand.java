package dev.verdigris.cli;

import dev.verdigris.sim.Fleet;
import dev.verdigris.sim.FleetConfig;
import dev.verdigris.sim.FleetReport;
import dev.verdigris.sim.Scenario;
import dev.verdigris.sim.fault.Fault;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// Runs a simulated cluster and prints its figures.
@Command(
    name = "sim",
    description =
        "Simulate a cluster of the nodes that run in production, in virtual time, and"
            + " print how fast and at what price changes reach all of them. The same options"
            + " and seed give the same figures on every machine.")
final class SimCommand implements Callable<Integer> {
  @Option(
      names = "--scenario",
      paramLabel = "NAME",
      description =
          "The question: steady, how soon everything is everywhere; glomers, the"
              + " broadcast challenge of Gossip Glomers; crash, of a fifth of the nodes at"
              + " once; detection of crashes; false-alarms about starved and healthy nodes;"
              + " storm, of crashes and 10000-row transactions (steady). It sets what"
              + " the other options do not.")
  private Scenario scenario = Scenario.STEADY;

  @Option(names = "--nodes", paramLabel = "N", description = "How many, 2 to 10000 (800).")
  private @Nullable Integer nodes;

  @Option(
      names = "--map",
      paramLabel = "MAP",
      description =
          "How far they are apart: geo19, nineteen regions of a global network;"
              + " lan, one data centre; glomers, 100 ms between any two (geo19).")
  private FleetConfig.@Nullable Map map;

  @Option(
      names = "--protocol",
      paramLabel = "P",
      description =
          "How they tell each other: ours; our-broadcast, without the rest of the"
              + " node, for very many nodes; or, to compare, models of Corrosion's"
              + " plain-gossip and plain-plumtree (ours).")
  private FleetConfig.Protocol protocol = FleetConfig.Protocol.OURS;

  @Option(
      names = "--seed",
      paramLabel = "N",
      defaultValue = "1",
      description = "Where all chance comes from (1).")
  private long seed;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Transactions per second of all nodes together (200).")
  private @Nullable Double rate;

  @Option(
      names = "--messages",
      paramLabel = "N",
      description = "How many transactions are measured (one per node).")
  private @Nullable Integer messages;

  @Option(names = "--rows", paramLabel = "N", description = "Rows of each transaction (1).")
  private @Nullable Integer rows;

  @Option(
      names = "--duration",
      paramLabel = "SECONDS",
      description = "Let the measured part last so long at least (0).")
  private @Nullable Integer seconds;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      description = "Let the same go on for so long before it is measured (5).")
  private @Nullable Integer warmUpSeconds;

  @Option(
      names = "--loss",
      paramLabel = "SHARE",
      description = "Share of packets that are lost, 0 to 1 (0).")
  private @Nullable Double loss;

  @Option(
      names = "--crash",
      paramLabel = "SHARE",
      description = "Share of the nodes that crash at once (0).")
  private @Nullable Double crash;

  @Option(
      names = "--rejoin",
      paramLabel = "SHARE",
      description = "Share of the crashed that come back at once, 5 s later (0).")
  private @Nullable Double rejoin;

  @Option(
      names = "--flap",
      paramLabel = "N",
      description = "How many nodes crash and come back all the time (0).")
  private @Nullable Integer flap;

  @Option(
      names = "--starve",
      paramLabel = "SHARE",
      description = "Share of the nodes that get processor time only now and then (0).")
  private @Nullable Double starve;

  @Option(
      names = "--faults",
      paramLabel = "FAULT",
      split = ",",
      description =
          "What else goes wrong from time to time: ${COMPLETION-CANDIDATES}."
              + " Those that are about rows are for tests.")
  private Set<Fault> faults = Set.of();

  @Option(names = "--json", description = "Print the figures as JSON.")
  private boolean json;

  @Option(names = "--histogram", description = "Draw the latencies.")
  private boolean histogram;

  @Spec private CommandSpec spec;

  SimCommand() {}

  @Override
  public Integer call() {
    PrintWriter out = spec.commandLine().getOut();
    FleetConfig config = config();
    FleetReport report = Fleet.run(config, seed);
    FleetConfig other = scenario.against(config);
    FleetReport against = other == null ? null : Fleet.run(other, seed);
    if (json) {
      out.print(PrettyJson.of(SimOutput.json(report, against)) + "\n");
    } else {
      out.print(SimOutput.table(report));
      if (against != null) {
        out.print(SimOutput.compared(report, against));
      }
    }
    if (histogram) {
      out.print(SimOutput.histogram(report));
    }
    out.flush();
    return ExitCode.OK;
  }

  private FleetConfig config() {
    FleetConfig usual = scenario.config();
    FleetConfig.Load load = usual.load();
    FleetConfig.Trouble trouble = usual.trouble();
    int count = or(nodes, usual.nodes());
    try {
      return new FleetConfig(
          count,
          or(map, usual.map()),
          protocol,
          usual.node(),
          new FleetConfig.Load(
              or(rate, load.rate()),
              or(messages, load.messages() * count / usual.nodes()),
              or(rows, load.rows()),
              seconds(warmUpSeconds, load.warmUp()),
              seconds(seconds, load.atLeast()),
              load.drainMax()),
          new FleetConfig.Trouble(
              or(loss, trouble.loss()),
              or(crash, trouble.crashed()),
              or(rejoin, trouble.rejoining()),
              or(flap, trouble.flapping() * count / usual.nodes()),
              or(starve, trouble.starved()),
              faults));
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
    }
  }

  private static <T> T or(@Nullable T given, T usual) {
    return given == null ? usual : given;
  }

  private static Duration seconds(@Nullable Integer given, Duration usual) {
    return given == null ? usual : Duration.ofSeconds(given);
  }
}
