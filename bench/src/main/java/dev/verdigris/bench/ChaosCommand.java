package dev.verdigris.bench;

import dev.verdigris.bench.chaos.Chaos;
import dev.verdigris.bench.chaos.Fault;
import dev.verdigris.bench.chaos.ViolationException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The `chaos` subcommand, which checks the consistency guarantees on real processes under faults.
@Command(
    name = "chaos",
    description =
        "Run three node processes under HTTP and PostgreSQL writes, DDL, constraint violations and"
            + " live queries while faults strike, and check the consistency guarantees after each"
            + " round. Needs Linux, with kill and prlimit.")
final class ChaosCommand extends BenchCommand {
  @Option(
      names = "--seed",
      paramLabel = "SEED",
      defaultValue = "1",
      description = "Random seed for the faults and the workload (default: ${DEFAULT-VALUE}).")
  private long seed;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "600",
      description =
          "Minimum duration. The run also lasts until each fault has occurred (default:"
              + " ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--faults",
      paramLabel = "FAULT",
      split = ",",
      description = "The faults to inject, of ${COMPLETION-CANDIDATES} (default: all).")
  private @Nullable Set<Fault> faults;

  @Option(
      names = "--upgrade-from",
      paramLabel = "LAUNCHER",
      description = "Start on another release's launcher, and begin with a rolling upgrade.")
  private @Nullable Path previousRelease;

  @Override
  public Integer call() throws IOException, InterruptedException {
    var settings =
        new Chaos.Settings(
            seed,
            Duration.ofSeconds(seconds),
            faults == null ? EnumSet.allOf(Fault.class) : faults,
            previousRelease);
    try {
      Chaos.Result result = Chaos.run(settings, this::progress);
      print(
          "seed %d passed: %d rounds, %d acknowledged and %d failed transactions, faults %s%n"
              .formatted(
                  seed, result.rounds(), result.acknowledged(), result.failed(), result.faults()));
      return 0;
    } catch (ViolationException violation) {
      print("seed " + seed + " failed: " + violation.getMessage() + "\n");
      return 1;
    }
  }
}
