package dev.verdigris.bench;

import dev.verdigris.bench.cluster.VerifyBench;
import dev.verdigris.bench.harness.Json;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The `verify` subcommand, which benchmarks the comparison of replicas.
@Command(
    name = "verify",
    description =
        "Measure the traffic of finding one altered value with `cluster verify`, and the CPU and"
            + " write cost of the background comparison.")
final class VerifyCommand extends ReportCommand {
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

  @Override
  public Integer call() throws IOException, InterruptedException {
    require(rows >= 1 && seconds >= 1, "--rows and --seconds must be at least 1");
    return deliver(
        run(
            Json.object("rows", rows),
            List.of(new VerifyBench(rows, Duration.ofSeconds(seconds)))));
  }
}
