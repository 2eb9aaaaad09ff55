package dev.verdigris.cli.sim;

import dev.verdigris.sim.AgeingFleet;
import dev.verdigris.sim.Fleet;
import dev.verdigris.sim.FleetConfig;
import dev.verdigris.sim.FleetReport;
import dev.verdigris.sim.Scenario;
import dev.verdigris.sim.fault.Fault;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// Runs a simulated cluster and prints its statistics.
@Command(
    name = "sim",
    description =
        "Simulate a cluster in virtual time with the production protocol code, and report"
            + " replication latency and traffic. The same options and seed give the same results on"
            + " every machine.")
public final class SimCommand implements Callable<Integer> {
  @Option(
      names = "--scenario",
      paramLabel = "NAME",
      description =
          "Scenario, which sets the defaults of the other options: steady (replication latency"
              + " under constant load, the default), glomers (the Gossip Glomers broadcast"
              + " challenge), crash (20%% of the nodes crash at once), detection (time to detect"
              + " crashes), false-alarms (false failure detection of CPU-starved and healthy nodes)"
              + ", storm (crashes and 10000-row transactions) or ageing (a year of hosts that are"
              + " replaced daily, which accepts only --days, --seed and --json).")
  private Scenario scenario = Scenario.STEADY;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Number of nodes, from 2 to 10000 (default: 800).")
  private @Nullable Integer nodes;

  @Option(
      names = "--map",
      paramLabel = "MAP",
      description =
          "Latency model: geo19 (19 regions of a global network, the default), lan (one data"
              + " center) or glomers (100 ms between any two nodes).")
  private FleetConfig.@Nullable Map map;

  @Option(
      names = "--protocol",
      paramLabel = "P",
      description =
          "Protocol: ours (the complete Verdigris protocol, the default), our-broadcast (only its"
              + " broadcast layer, for very large clusters), or plain-gossip or plain-plumtree"
              + " (models of Corrosion's protocols, for comparison).")
  private FleetConfig.Protocol protocol = FleetConfig.Protocol.OURS;

  @Option(
      names = "--seed",
      paramLabel = "N",
      defaultValue = "1",
      description = "Random seed (default: 1).")
  private long seed;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Transactions per second across all nodes (default: 200).")
  private @Nullable Double rate;

  @Option(
      names = "--messages",
      paramLabel = "N",
      description = "Number of transactions to measure (default: one per node).")
  private @Nullable Integer messages;

  @Option(names = "--rows", paramLabel = "N", description = "Rows per transaction (default: 1).")
  private @Nullable Integer rows;

  @Option(
      names = "--duration",
      paramLabel = "SECONDS",
      description = "Minimum duration of the measurement (default: 0).")
  private @Nullable Integer seconds;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      description = "Duration of the warm-up before the measurement (default: 5).")
  private @Nullable Integer warmUpSeconds;

  @Option(
      names = "--loss",
      paramLabel = "FRACTION",
      description = "Fraction of packets that are lost, from 0 to 1 (default: 0).")
  private @Nullable Double loss;

  @Option(
      names = "--crash",
      paramLabel = "FRACTION",
      description = "Fraction of nodes that crash at once (default: 0).")
  private @Nullable Double crash;

  @Option(
      names = "--rejoin",
      paramLabel = "FRACTION",
      description = "Fraction of the crashed nodes that restart together 5 s later (default: 0).")
  private @Nullable Double rejoin;

  @Option(
      names = "--flap",
      paramLabel = "N",
      description = "Number of nodes that crash and restart repeatedly (default: 0).")
  private @Nullable Integer flap;

  @Option(
      names = "--starve",
      paramLabel = "FRACTION",
      description = "Fraction of nodes that get CPU time only intermittently (default: 0).")
  private @Nullable Double starve;

  @Option(
      names = "--faults",
      paramLabel = "FAULT",
      split = ",",
      description =
          "Additional faults to inject: ${COMPLETION-CANDIDATES}. The faults that affect rows are"
              + " intended for tests.")
  private Set<Fault> faults = Set.of();

  @Option(
      names = "--days",
      paramLabel = "N",
      description = "Duration of the scenario ageing (default: 365).")
  private int days = 365;

  @Option(names = "--json", description = "Print the results as JSON.")
  private boolean json;

  @Option(names = "--histogram", description = "Print latency histograms.")
  private boolean histogram;

  @Spec private CommandSpec spec;

  SimCommand() {}

  @Override
  public Integer call() {
    PrintWriter out = spec.commandLine().getOut();
    for (OptionSpec option : spec.commandLine().getParseResult().matchedOptions()) {
      String name = option.longestName();
      if (!option.inherited()
          && !List.of("--scenario", "--seed", "--json").contains(name)
          && name.equals("--days") != (scenario == Scenario.AGEING)) {
        throw new ParameterException(
            spec.commandLine(), name + " does not apply to the scenario " + scenario);
      }
    }
    if (scenario == Scenario.AGEING) {
      if (days < AgeingFleet.DAYS_MIN || days > AgeingFleet.DAYS_MAX) {
        throw new ParameterException(
            spec.commandLine(),
            "--days must be between "
                + AgeingFleet.DAYS_MIN
                + " and "
                + AgeingFleet.DAYS_MAX
                + ", but is "
                + days);
      }
      out.print(AgeingRun.run(days, seed, json));
      out.flush();
      return ExitCode.OK;
    }
    FleetConfig config = config();
    FleetReport report = Fleet.run(config, seed);
    FleetConfig baselineConfig = scenario.baselineFor(config);
    FleetReport baseline = baselineConfig == null ? null : Fleet.run(baselineConfig, seed);
    if (json) {
      out.print(SimOutput.json(report, baseline) + "\n");
    } else {
      out.print(SimOutput.table(report));
      if (baseline != null) {
        out.print(SimOutput.comparison(report, baseline));
      }
    }
    if (histogram) {
      out.print(SimOutput.histogram(report));
    }
    out.flush();
    return ExitCode.OK;
  }

  private FleetConfig config() {
    FleetConfig defaults = scenario.config();
    FleetConfig.Load load = defaults.load();
    FleetConfig.FaultConfig faultDefaults = defaults.faultConfig();
    int count = orDefault(nodes, defaults.nodes());
    try {
      return new FleetConfig(
          count,
          orDefault(map, defaults.map()),
          protocol,
          defaults.node(),
          new FleetConfig.Load(
              orDefault(rate, load.rate()),
              orDefault(messages, load.messages() * count / defaults.nodes()),
              orDefault(rows, load.rows()),
              seconds(warmUpSeconds, load.warmUp()),
              seconds(seconds, load.minDuration()),
              load.drainTimeout()),
          new FleetConfig.FaultConfig(
              orDefault(loss, faultDefaults.loss()),
              orDefault(crash, faultDefaults.crashed()),
              orDefault(rejoin, faultDefaults.rejoining()),
              orDefault(flap, faultDefaults.flapping() * count / defaults.nodes()),
              orDefault(starve, faultDefaults.starved()),
              faults),
          defaults.bulk());
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
    }
  }

  private static <T> T orDefault(@Nullable T given, T defaults) {
    return given == null ? defaults : given;
  }

  private static Duration seconds(@Nullable Integer given, Duration defaults) {
    return given == null ? defaults : Duration.ofSeconds(given);
  }
}
