package dev.verdigris.bench;

import dev.verdigris.bench.scale.ScaleBench;
import dev.verdigris.bench.scale.ScaleReport;
import dev.verdigris.bench.scale.ScaleSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The `scale` subcommand, which checks the simulator against real nodes.
@Command(
    name = "scale",
    description =
        "Run the same writes, crashes and partitions on embedded nodes and on the simulator, and"
            + " compare their traffic, failure detection and convergence.",
    mixinStandardHelpOptions = true)
final class ScaleCommand implements Callable<Integer> {
  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "100",
      description =
          "Nodes in the cluster (default: ${DEFAULT-VALUE}). Two cores do not sustain 200.")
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
          "Duration of the idle phase and of the write phase (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--idle-timeout",
      paramLabel = "SECONDS",
      defaultValue = "30",
      description =
          "The nodes' gossip.idle_timeout (default: ${DEFAULT-VALUE}). A longer one saves"
              + " keep-alives.")
  private int idleTimeoutSeconds;

  @Option(
      names = "--jitter",
      paramLabel = "MS",
      defaultValue = "0",
      description =
          "Delay each simulated packet by up to this long, as sharing the CPU delays real nodes"
              + " (default: ${DEFAULT-VALUE}).")
  private int jitterMillis;

  @Option(
      names = "--seeds",
      paramLabel = "N",
      defaultValue = "5",
      description = "Simulated runs (default: ${DEFAULT-VALUE}).")
  private int seeds;

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "File to write the results to (default: testing/bench/target/scale.json).")
  private Path json = Path.of("testing", "bench", "target", "scale.json");

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException, InterruptedException {
    CommandLine command = spec.commandLine();
    ScaleSettings settings;
    try {
      settings =
          new ScaleSettings(
              nodes,
              rate,
              Duration.ofSeconds(seconds),
              Duration.ofSeconds(idleTimeoutSeconds),
              Duration.ofMillis(jitterMillis),
              seeds);
    } catch (IllegalArgumentException invalid) {
      throw new ParameterException(command, invalid.getMessage(), invalid);
    }
    // Every node would warn of every injected fault. See logback.xml.
    System.getProperties().putIfAbsent("verdigris.bench.log", "ERROR");
    ScaleReport report = ScaleBench.run(settings, Output.progress(command));
    Output.deliver(command, report.table(), report.json(), json);
    return 0;
  }
}
