package dev.verdigris.bench;

import dev.verdigris.bench.comparison.WriteTrace;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The `trace` subcommand, which shows where a write spends its time.
@Command(
    name = "trace",
    description =
        "Time every thread and hand-over between a write and its event on another node, and the CPU"
            + " time of 64 clients' writes. Uses the Linux scheduler's trace, which needs root.",
    mixinStandardHelpOptions = true)
final class TraceCommand implements Callable<Integer> {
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

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException, InterruptedException {
    CommandLine command = spec.commandLine();
    for (int rate : rates) {
      if (rate < 1 || seconds < 1 || (long) rate * seconds > WRITES_MAX) {
        throw new ParameterException(
            command,
            "--rate and --seconds must be positive, and their product at most " + WRITES_MAX);
      }
    }
    command
        .getOut()
        .print(
            WriteTrace.run(launcher, rates, Duration.ofSeconds(seconds), Output.progress(command)));
    command.getOut().flush();
    return 0;
  }
}
