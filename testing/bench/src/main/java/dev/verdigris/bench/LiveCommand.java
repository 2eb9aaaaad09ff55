package dev.verdigris.bench;

import dev.verdigris.bench.live.LiveBench;
import dev.verdigris.bench.live.LiveSettings;
import dev.verdigris.bench.scenario.ScenarioReport;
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

/// Measures live queries.
@Command(
    name = "live",
    description =
        "Live queries in one process: how soon a commit is an event at a thousand"
            + " distinct queries and at ten thousand of one shape, and what idle ones cost.",
    mixinStandardHelpOptions = true)
final class LiveCommand implements Callable<Integer> {
  @Option(
      names = "--scenario",
      paramLabel = "NAME",
      description = "Only this scenario; may be repeated.")
  private List<String> scenarios = List.of();

  @Option(
      names = "--scale",
      paramLabel = "FACTOR",
      defaultValue = "1",
      description = "Size of the scenarios; the goals are meant for 1 (${DEFAULT-VALUE}).")
  private double scale;

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "Where the results go (testing/bench/target/live.json).")
  private Path json = Path.of("bench", "target", "live.json");

  @Option(names = "--list", description = "Only list the scenarios.")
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
