package dev.verdigris.bench;

import dev.verdigris.bench.harness.ScenarioReport;
import dev.verdigris.bench.load.LoadBench;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The `load` subcommand, which benchmarks the loading of a CSV file.
@Command(
    name = "load",
    description =
        "Load a CSV file alternately with `verdigris load` and with `.import` of sqlite3, which"
            + " must be installed.",
    mixinStandardHelpOptions = true)
final class LoadCommand implements Callable<Integer> {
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

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "File to write the results to (default: testing/bench/target/load.json).")
  private Path json = Path.of("testing", "bench", "target", "load.json");

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException, InterruptedException {
    CommandLine command = spec.commandLine();
    if (rows < 1 || rounds < 1) {
      throw new ParameterException(command, "--rows and --rounds must be at least 1");
    }
    ScenarioReport report = new LoadBench(rows, rounds).report(Output.progress(command));
    Output.deliver(command, report.table(), report.json(), json);
    return 0;
  }
}
