package dev.verdigris.bench;

import dev.verdigris.bench.cluster.VerifyBench;
import dev.verdigris.bench.harness.ScenarioReport;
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

/// The `verify` subcommand, which benchmarks the comparison of replicas.
@Command(
    name = "verify",
    description =
        "Measure the traffic of finding one altered value with `cluster verify`, and the CPU and"
            + " write cost of the background comparison.",
    mixinStandardHelpOptions = true)
final class VerifyCommand implements Callable<Integer> {
  @Option(
      names = "--rows",
      paramLabel = "N",
      defaultValue = "10000000",
      description = "Rows in the table; the traffic goal applies at ${DEFAULT-VALUE}, the default.")
  private int rows;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "10",
      description =
          "Duration of one throughput window (default: ${DEFAULT-VALUE}). The measurements take 15"
              + " windows and a minute.")
  private int seconds;

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "File to write the results to (default: testing/bench/target/verify.json).")
  private Path json = Path.of("testing", "bench", "target", "verify.json");

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException, InterruptedException {
    CommandLine command = spec.commandLine();
    if (rows < 1 || seconds < 1) {
      throw new ParameterException(command, "--rows and --seconds must be at least 1");
    }
    ScenarioReport report =
        new VerifyBench(rows, Duration.ofSeconds(seconds)).report(Output.progress(command));
    Output.deliver(command, report.table(), report.json(), json);
    return 0;
  }
}
