package dev.verdigris.bench;

import dev.verdigris.bench.torture.Torture;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// The `torture` subcommand, which kills stores at random moments and checks their recovery.
@Command(
    name = "torture",
    description =
        "Repeatedly kill a loaded store with SIGKILL at a random moment. After each kill, check"
            + " that the file is intact, no acknowledged write is lost, and the version vector,"
            + " clocks and rows are consistent.",
    mixinStandardHelpOptions = true)
final class TortureCommand implements Callable<Integer> {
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

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    try {
      Torture.Result result =
          Torture.run(
              new Torture.Settings(kills, seed, directory),
              line -> {
                spec.commandLine().getErr().println(line);
                spec.commandLine().getErr().flush();
              });
      out.println(
          "seed "
              + seed
              + ": "
              + result.kills()
              + " kills, "
              + result.idle()
              + " of them during startup; acknowledged and recovered: "
              + result.acknowledged());
      return 0;
    } catch (IllegalStateException violations) {
      out.println(violations.getMessage());
      return 1;
    } finally {
      out.flush();
    }
  }
}
