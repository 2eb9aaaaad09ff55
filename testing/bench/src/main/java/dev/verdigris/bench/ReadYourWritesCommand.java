package dev.verdigris.bench;

import dev.verdigris.bench.cluster.NetworkSettings;
import dev.verdigris.bench.cluster.ReadYourWritesBench;
import dev.verdigris.bench.harness.Machine;
import dev.verdigris.bench.harness.ReportHeader;
import dev.verdigris.bench.harness.ScenarioReport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The `read-your-writes` subcommand, which exits with 1 if a read with a token misses its write.
@Command(
    name = "read-your-writes",
    description =
        "Count the reads on another node that miss a write, with and without position tokens, and"
            + " measure the latency of `replicas`.",
    mixinStandardHelpOptions = true)
final class ReadYourWritesCommand implements Callable<Integer> {
  @Option(
      names = "--writes",
      paramLabel = "N",
      defaultValue = "10000",
      description = "Writes in each of the two runs (default: ${DEFAULT-VALUE}).")
  private int writes;

  @Option(
      names = "--restarts",
      paramLabel = "N",
      defaultValue = "6",
      description =
          "Nodes to kill and restart during the run with tokens (default: ${DEFAULT-VALUE}).")
  private int restarts;

  @Option(
      names = "--delay",
      paramLabel = "MS",
      defaultValue = "0",
      description = "One-way delay between nodes, in milliseconds (default: ${DEFAULT-VALUE}).")
  private int delayMillis;

  @Option(
      names = "--loss",
      paramLabel = "PERCENT",
      defaultValue = "5",
      description = "Packets lost in each direction (default: ${DEFAULT-VALUE}).")
  private double lossPercent;

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description =
          "File to write the results to (default: testing/bench/target/read-your-writes.json).")
  private Path json = Path.of("testing", "bench", "target", "read-your-writes.json");

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException, InterruptedException {
    CommandLine command = spec.commandLine();
    if (writes < 1 || restarts < 0 || delayMillis < 0 || !(lossPercent >= 0 && lossPercent < 100)) {
      throw new ParameterException(
          command, "--writes must be at least 1, --loss below 100, and no value may be negative");
    }
    var bench =
        new ReadYourWritesBench(
            writes,
            restarts,
            new NetworkSettings(Duration.ofMillis(delayMillis), lossPercent / 100, 1));
    Instant start = Instant.now();
    Machine machine = Machine.current();
    ScenarioReport.Result result = ScenarioReport.Result.of(bench, Output.progress(command));
    var header =
        new ReportHeader(bench.name(), machine, start, Duration.between(start, Instant.now()));
    var report =
        new ScenarioReport(
            1, header, List.of(result), settings -> settings.writeNumberProperty("writes", writes));
    Output.deliver(command, report.table(), report.json(), json);
    return result.measurements().stream().anyMatch(each -> Objects.equals(each.isMet(), false))
        ? 1
        : 0;
  }
}
