package dev.verdigris.bench;

import dev.verdigris.bench.postgres.PostgresBench;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The `postgres` subcommand, which benchmarks the PostgreSQL interface.
@Command(
    name = "postgres",
    description =
        "Run pgbench alternately against a node and PostgreSQL, which must be installed, with"
            + " single-row reads and updates.")
final class PostgresCommand extends BenchCommand {
  private static final List<String> DIALECTS = List.of("sqlite", "postgres");

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "1",
      description = "Duration of each run in seconds (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "18",
      description = "Number of measured rounds (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--baseline",
      paramLabel = "LAUNCHER",
      description =
          "Compare with the build that this launcher starts, such as the previous release,"
              + " instead of with PostgreSQL.")
  private @Nullable Path baseline;

  @Option(
      names = "--dialect",
      paramLabel = "NAME",
      split = ",",
      description = "SQL dialects to measure in this build: sqlite, postgres (default: both).")
  private Set<String> dialects = Set.copyOf(DIALECTS);

  @Override
  public Integer call() throws IOException, InterruptedException {
    require(seconds >= 1 && rounds >= 1, "--seconds and --rounds must be at least 1");
    require(DIALECTS.containsAll(dialects), "--dialect must be sqlite or postgres");
    require(
        baseline == null || (Files.isRegularFile(baseline) && Files.isExecutable(baseline)),
        "--baseline " + baseline + " is not an executable file; specify a build's bin/verdigris");
    print(
        PostgresBench.run(
            baseline,
            DIALECTS.stream().filter(dialects::contains).toList(),
            Duration.ofSeconds(seconds),
            rounds,
            this::progress));
    return 0;
  }
}
