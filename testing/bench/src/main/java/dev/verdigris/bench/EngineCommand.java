package dev.verdigris.bench;

import dev.verdigris.bench.engine.EngineBench;
import dev.verdigris.bench.engine.EngineReport;
import dev.verdigris.bench.engine.EngineSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The `engine` subcommand, which compares the engine with plain SQLite.
@Command(
    name = "engine",
    description =
        "Compare replicated tables with plain SQLite tables. Both run the same workload through the"
            + " same binding in one process, measured in CPU time of the working thread.",
    mixinStandardHelpOptions = true)
final class EngineCommand implements Callable<Integer> {
  @Option(
      names = "--work",
      paramLabel = "NAME",
      description = "Run only this benchmark; may be repeated. A trailing * matches any suffix.")
  private List<String> benchmarks = List.of();

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "5",
      description = "Number of measured rounds after the warm-up (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--scale",
      paramLabel = "FACTOR",
      defaultValue = "1",
      description =
          "Scale factor for the workloads; the goals apply at 1, and smaller values are for quick"
              + " checks (default: ${DEFAULT-VALUE}).")
  private double scale;

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "File to write the results to (default: testing/bench/target/engine.json).")
  private Path json = Path.of("testing", "bench", "target", "engine.json");

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "Directory to create the databases in (default: the system's temporary directory).")
  private @Nullable Path directory;

  @Option(names = "--list", description = "List the benchmarks and exit.")
  private boolean list;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    if (list) {
      EngineBench.names().forEach(spec.commandLine().getOut()::println);
      return 0;
    }
    CommandLine command = spec.commandLine();
    EngineReport report = EngineBench.run(settings(), Output.progress(command));
    Output.deliver(command, report.table(), report.json(), json);
    return 0;
  }

  private EngineSettings settings() {
    try {
      return new EngineSettings(benchmarks, rounds, scale, directory);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
    }
  }
}
