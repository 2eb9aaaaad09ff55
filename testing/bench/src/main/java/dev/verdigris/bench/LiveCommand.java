package dev.verdigris.bench;

import dev.verdigris.bench.harness.ScenarioReport;
import dev.verdigris.bench.live.LiveBench;
import dev.verdigris.bench.live.LiveSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The `live` subcommand, which benchmarks live queries.
@Command(
    name = "live",
    description =
        "Measure live queries in one process: commit-to-event latency with 1,000 distinct queries"
            + " and with 10,000 queries of one template, and the cost of idle queries.",
    mixinStandardHelpOptions = true)
final class LiveCommand implements Callable<Integer> {
  @Option(
      names = "--scenario",
      paramLabel = "NAME",
      description = "Run only this scenario; may be repeated.")
  private List<String> scenarios = List.of();

  @Option(
      names = "--scale",
      paramLabel = "FACTOR",
      defaultValue = "1",
      description =
          "Scale factor for the scenarios; the goals apply at 1 (default: ${DEFAULT-VALUE}).")
  private double scale;

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "File to write the results to (default: testing/bench/target/live.json).")
  private Path json = Path.of("testing", "bench", "target", "live.json");

  @Option(names = "--list", description = "List the scenarios and exit.")
  private boolean list;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (list) {
      LiveBench.names().forEach(spec.commandLine().getOut()::println);
      return 0;
    }
    CommandLine command = spec.commandLine();
    ScenarioReport report = LiveBench.run(settings(), Output.progress(command));
    Output.deliver(command, report.table(), report.json(), json);
    return 0;
  }

  private LiveSettings settings() {
    try {
      return new LiveSettings(scenarios, scale);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
    }
  }
}
