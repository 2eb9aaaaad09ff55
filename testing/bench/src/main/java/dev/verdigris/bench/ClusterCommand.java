package dev.verdigris.bench;

import dev.verdigris.bench.cluster.ClusterBench;
import dev.verdigris.bench.cluster.ClusterSettings;
import dev.verdigris.bench.cluster.NetworkSettings;
import dev.verdigris.bench.harness.ScenarioReport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The `cluster` subcommand, which benchmarks clusters of real agents.
@Command(
    name = "cluster",
    description =
        "Measure replication latency, convergence time and the time to add a node. Agents run as"
            + " separate processes on this machine, connected with mTLS.",
    mixinStandardHelpOptions = true)
final class ClusterCommand implements Callable<Integer> {
  @Option(
      names = "--scenario",
      paramLabel = "NAME",
      description = "Run only this scenario; may be repeated.")
  private List<String> scenarios = List.of();

  @Option(
      names = "--scale",
      paramLabel = "FACTOR",
      defaultValue = "1",
      description =
          "Scale factor for the scenarios; the goals apply at 1 (default: ${DEFAULT-VALUE}).")
  private double scale;

  @Option(
      names = "--delay-ms",
      paramLabel = "MS",
      defaultValue = "0",
      description = "One-way packet delay between nodes (default: ${DEFAULT-VALUE}).")
  private double delayMillis;

  @Option(
      names = "--loss",
      paramLabel = "SHARE",
      defaultValue = "0",
      description = "Fraction of packets to drop between nodes (default: ${DEFAULT-VALUE}).")
  private double loss;

  @Option(
      names = "--seed",
      paramLabel = "N",
      defaultValue = "1",
      description = "Random seed for packet loss (default: ${DEFAULT-VALUE}).")
  private long seed;

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "File to write the results to (default: testing/bench/target/cluster.json).")
  private Path json = Path.of("testing", "bench", "target", "cluster.json");

  @Option(names = "--list", description = "List the scenarios and exit.")
  private boolean list;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (list) {
      ClusterBench.names().forEach(spec.commandLine().getOut()::println);
      return 0;
    }
    CommandLine command = spec.commandLine();
    ScenarioReport report = ClusterBench.run(settings(), Output.progress(command));
    Output.deliver(command, report.table(), report.json(), json);
    return 0;
  }

  private ClusterSettings settings() {
    try {
      var network =
          new NetworkSettings(Duration.ofNanos(Math.round(delayMillis * 1e6)), loss, seed);
      return new ClusterSettings(scenarios, scale, network);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
    }
  }
}
