package dev.verdigris.bench;

import dev.verdigris.bench.harness.Json;
import dev.verdigris.bench.load.LoadBench;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The `load` subcommand, which benchmarks the loading of a CSV file.
@Command(
    name = "load",
    description =
        "Load a CSV file alternately with `verdigris load` and with `.import` of sqlite3, which"
            + " must be installed.")
final class LoadCommand extends ReportCommand {
  @Option(
      names = "--rows",
      paramLabel = "N",
      defaultValue = "1000000",
      description = "Rows in the file; the goal applies at ${DEFAULT-VALUE}, the default.")
  private int rows;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of rounds (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Override
  public Integer call() throws IOException, InterruptedException {
    require(rows >= 1 && rounds >= 1, "--rows and --rounds must be at least 1");
    return deliver(
        run(Json.object("rows", rows, "rounds", rounds), List.of(new LoadBench(rows, rounds))));
  }
}
