package dev.verdigris.bench;

import dev.verdigris.bench.scale.DilatedClock;
import dev.verdigris.bench.scale.ScaleBench;
import dev.verdigris.bench.scale.ScaleSettings;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The `scale` subcommand, which checks the simulator against real nodes.
@Command(
    name = "scale",
    description =
        "Run the same writes, crashes and partitions on embedded nodes and on the simulator, and"
            + " compare their traffic, failure detection and convergence.")
final class ScaleCommand extends ReportCommand {
  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "200",
      description = "Nodes in the cluster (default: ${DEFAULT-VALUE}).")
  private int nodes;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "1",
      description = "Writes per second in the whole cluster (default: ${DEFAULT-VALUE}).")
  private double rate;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "10",
      description =
          "Duration of the idle phase and of each write phase (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--dilation",
      paramLabel = "FACTOR",
      defaultValue = "2.5",
      description =
          "Slow the real nodes' clocks by this factor, and further during overload, which"
              + " multiplies their CPU capacity (default: ${DEFAULT-VALUE}). Results are in the"
              + " nodes' time.")
  private double dilation;

  @Option(
      names = "--cores-per-node",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "In the second write phase, slow the clocks during each broadcast until every node has"
              + " the capacity of this many cores (default: ${DEFAULT-VALUE}).")
  private double coresPerNode;

  @Option(
      names = "--seeds",
      paramLabel = "N",
      defaultValue = "5",
      description = "Simulated runs (default: ${DEFAULT-VALUE}).")
  private int seeds;

  @Override
  public Integer call() throws IOException, InterruptedException {
    ScaleSettings settings =
        validated(
            () ->
                new ScaleSettings(
                    nodes, rate, Duration.ofSeconds(seconds), dilation, coresPerNode, seeds));
    Optional<DilatedClock> clock = DilatedClock.current();
    if (clock.isEmpty()) {
      var arguments = new ArrayList<>(ManagementFactory.getRuntimeMXBean().getInputArguments());
      arguments.add(spec.root().userObject().getClass().getName());
      arguments.addAll(spec.root().commandLine().getParseResult().originalArgs());
      return DilatedClock.runJava(dilation, arguments);
    }
    // Every node would warn of every injected fault. See logback.xml.
    System.getProperties().putIfAbsent("verdigris.bench.log", "ERROR");
    return deliver(ScaleBench.run(settings, clock.get(), this::progress));
  }
}
