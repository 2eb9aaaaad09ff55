package dev.verdigris.bench;

import dev.verdigris.bench.positions.ReadYourWritesBench;
import dev.verdigris.cli.nodes.Link;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The `read-your-writes` subcommand, which exits with 1 if a read with a token misses its write.
@Command(
    name = "read-your-writes",
    description =
        "Count the reads on another node that miss a write, with and without position tokens, and"
            + " measure the latency of `replicas`.")
final class ReadYourWritesCommand extends ReportCommand {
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

  @Override
  public Integer call() throws IOException, InterruptedException {
    require(
        writes >= 1 && restarts >= 0 && delayMillis >= 0 && lossPercent >= 0 && lossPercent < 100,
        "--writes must be at least 1, --loss below 100, and no value may be negative");
    var network = new Link(Duration.ofMillis(delayMillis), lossPercent / 100);
    ReadYourWritesBench.Result result =
        new ReadYourWritesBench(writes, restarts, network).run(this::progress);
    deliver(result);
    return result.missesWithTokens() > 0 ? 1 : 0;
  }
}
