package dev.verdigris.bench;

import dev.verdigris.bench.cluster.ClusterBench;
import dev.verdigris.bench.cluster.NetworkSettings;
import dev.verdigris.bench.harness.Json;
import dev.verdigris.bench.harness.Scale;
import dev.verdigris.bench.harness.Scenario;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The `cluster` subcommand, which benchmarks clusters of real agents.
@Command(
    name = "cluster",
    description =
        "Measure replication latency, convergence time and the time to add a node. Agents run as"
            + " separate processes on this machine, connected with mTLS.")
final class ClusterCommand extends ScenarioCommand {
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

  @Override
  List<Scenario> scenarios(Scale scale) {
    return ClusterBench.scenarios(
        scale, new NetworkSettings(Duration.ofNanos(Math.round(delayMillis * 1e6)), loss, seed));
  }

  @Override
  Map<String, Object> settings() {
    return Json.object("delay_ms", delayMillis, "loss", loss);
  }
}
