package dev.verdigris.bench;

import dev.verdigris.bench.engine.EngineBench;
import dev.verdigris.bench.engine.EngineSettings;
import dev.verdigris.bench.harness.Scale;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The `engine` subcommand, which compares the engine with plain SQLite.
@Command(
    name = "engine",
    description =
        "Compare replicated tables with plain SQLite tables. Both run the same workload through the"
            + " same binding in one process, measured in CPU time of the working thread.")
final class EngineCommand extends ReportCommand {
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
      names = "--dir",
      paramLabel = "DIR",
      description =
          "Directory to create the databases in (default: the system's temporary directory).")
  private @Nullable Path directory;

  @Option(names = "--list", description = "List the benchmarks and exit.")
  private boolean list;

  @Override
  public Integer call() throws IOException {
    if (list) {
      return list(EngineBench.names());
    }
    EngineSettings settings =
        validated(() -> new EngineSettings(benchmarks, rounds, new Scale(scale), directory));
    return deliver(EngineBench.run(settings, this::progress));
  }
}
