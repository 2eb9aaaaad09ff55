package dev.verdigris.bench;

import dev.verdigris.bench.release.ReleaseBench;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The `release` subcommand, which shows whether a change has traded one cost for another.
@Command(
    name = "release",
    description =
        "Compare this build with the previous release: a receiver's cost, write rates, memory,"
            + " start, lookups and latencies. Exits with 1 if a line is worse than the noise.")
final class ReleaseCommand extends ReportCommand {
  @Option(
      names = "--baseline",
      paramLabel = "FILE",
      required = true,
      description = "The bin/verdigris of the previous release.")
  private Path baseline = Path.of("");

  @Option(
      names = "--parts",
      paramLabel = "PART",
      split = ",",
      description = "The parts, of ${COMPLETION-CANDIDATES} (default: all).")
  private List<ReleaseBench.Part> parts = List.of(ReleaseBench.Part.values());

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "The number of rounds (default: ${DEFAULT-VALUE}).")
  private int rounds = 3;

  @Override
  public Integer call() throws IOException, InterruptedException {
    require(rounds > 0, "--rounds must be at least 1");
    return deliver(
        new ReleaseBench(
                executable(baseline), rounds, OUTPUT_DIRECTORY.resolve("peers"), this::progress)
            .run(parts));
  }
}
