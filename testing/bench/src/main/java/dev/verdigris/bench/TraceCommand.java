package dev.verdigris.bench;

import dev.verdigris.bench.comparison.WriteTrace;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The `trace` subcommand, which shows where a write spends its time.
@Command(
    name = "trace",
    description =
        "Time every thread and hand-over between a write and its event on another node, and the CPU"
            + " time of 64 clients' writes. Uses the Linux scheduler's trace, which needs root.")
final class TraceCommand extends BenchCommand {
  /// More would overflow the trace buffer.
  private static final long WRITES_MAX = 10_000;

  @Option(
      names = "--rate",
      paramLabel = "N",
      split = ",",
      defaultValue = "50,500",
      description = "Writes per second (default: ${DEFAULT-VALUE}).")
  private List<Integer> rates = List.of();

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "15",
      description = "Duration of the trace at each rate (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--build",
      paramLabel = "LAUNCHER",
      description = "Trace another build: the bin/verdigris of its distribution.")
  private @Nullable Path launcher;

  @Override
  public Integer call() throws IOException, InterruptedException {
    for (int rate : rates) {
      require(
          rate >= 1 && seconds >= 1 && (long) rate * seconds <= WRITES_MAX,
          "--rate and --seconds must be positive, and their product at most " + WRITES_MAX);
    }
    print(WriteTrace.run(launcher, rates, Duration.ofSeconds(seconds), this::progress));
    return 0;
  }
}
