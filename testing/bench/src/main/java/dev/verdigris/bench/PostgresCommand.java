package dev.verdigris.bench;

import static java.util.Objects.requireNonNullElse;

import dev.verdigris.bench.postgres.BaselineBench;
import dev.verdigris.bench.postgres.PostgresBench;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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
  private static final int SECONDS = 5;
  private static final int ROUNDS = 5;
  private static final int BASELINE_SECONDS = 1;
  private static final int BASELINE_ROUNDS = 18;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description =
          "Duration of each run in seconds (default: "
              + SECONDS
              + ", or "
              + BASELINE_SECONDS
              + " with --baseline).")
  private @Nullable Integer seconds;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description =
          "Number of measured rounds (default: "
              + ROUNDS
              + ", or "
              + BASELINE_ROUNDS
              + " with --baseline).")
  private @Nullable Integer rounds;

  @Option(
      names = "--baseline",
      paramLabel = "LAUNCHER",
      description =
          "Only compare throughput and CPU time with the build that this launcher starts, such as"
              + " the previous release.")
  private @Nullable Path baseline;

  @Option(
      names = "--dialect",
      paramLabel = "NAME",
      split = ",",
      description =
          "SQL dialects to measure in this build: sqlite, postgres (default: sqlite, or both with"
              + " --baseline).")
  private @Nullable List<String> dialects;

  @Override
  public Integer call() throws IOException, InterruptedException {
    require(
        (seconds == null || seconds >= 1) && (rounds == null || rounds >= 1),
        "--seconds and --rounds must be at least 1");
    if (baseline == null) {
      compareWithPostgres();
    } else {
      compareWithBaseline(baseline);
    }
    return 0;
  }

  private void compareWithPostgres() throws IOException, InterruptedException {
    Duration duration = Duration.ofSeconds(requireNonNullElse(seconds, SECONDS));
    int roundCount = requireNonNullElse(rounds, ROUNDS);
    for (String dialect : requireNonNullElse(dialects, List.of("sqlite"))) {
      print(PostgresBench.run(dialect, duration, roundCount, this::progress) + "\n");
    }
  }

  private void compareWithBaseline(Path launcher) throws IOException, InterruptedException {
    require(
        Files.isRegularFile(launcher) && Files.isExecutable(launcher),
        "--baseline " + launcher + " is not an executable file; specify a build's bin/verdigris");
    print(
        BaselineBench.run(
            launcher,
            requireNonNullElse(dialects, List.of("sqlite", "postgres")),
            Duration.ofSeconds(requireNonNullElse(seconds, BASELINE_SECONDS)),
            requireNonNullElse(rounds, BASELINE_ROUNDS),
            this::progress));
  }
}
