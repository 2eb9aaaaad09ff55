package dev.verdigris.bench;

import dev.verdigris.bench.torture.Torture;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The `torture` subcommand, which kills stores at random moments and checks their recovery.
@Command(
    name = "torture",
    description =
        "Repeatedly kill a loaded store with SIGKILL at a random moment. After each kill, check"
            + " that the file is intact, no acknowledged write is lost, and the version vector,"
            + " clocks and rows are consistent.")
final class TortureCommand extends BenchCommand {
  @Option(
      names = "--kills",
      paramLabel = "N",
      defaultValue = "500",
      description = "Number of kills (default: ${DEFAULT-VALUE}).")
  private int kills;

  @Option(
      names = "--seed",
      paramLabel = "SEED",
      defaultValue = "1",
      description = "Random seed for the kill times and the workload (default: ${DEFAULT-VALUE}).")
  private long seed;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "Directory to create the databases in (default: the system's temporary directory).")
  private @Nullable Path directory;

  @Override
  public Integer call() throws IOException {
    try {
      Torture.Result result =
          Torture.run(new Torture.Settings(kills, seed, directory), this::progress);
      print(
          "seed %d: %d kills, %d of them during startup; acknowledged and recovered: %s%n"
              .formatted(seed, result.kills(), result.idle(), result.acknowledged()));
      return 0;
    } catch (IllegalStateException violations) {
      print(violations.getMessage() + "\n");
      return 1;
    }
  }
}
