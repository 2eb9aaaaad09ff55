package dev.verdigris.bench;

import dev.verdigris.bench.comparison.Product;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The front door of all measurements: parses the command line and hands over to one of them.
@Command(
    name = "bench/run",
    description = "Measures Verdigris. See docs/performance.md.",
    mixinStandardHelpOptions = true,
    subcommands = {
      EngineCommand.class,
      ClusterCommand.class,
      LiveCommand.class,
      PostgresCommand.class,
      TortureCommand.class
    })
public final class Main implements Runnable {
  @Spec private CommandSpec spec;

  Main() {}

  /// Runs one measurement and ends the process with its exit code.
  public static void main(String[] args) {
    run(args, List.of());
  }

  /// As `main`.
  ///
  /// @param others what `peers` compares Verdigris with; their clients are no part of this module
  public static void run(String[] args, List<Product> others) {
    System.exit(
        new CommandLine(new Main())
            .addSubcommand(new PeersCommand(others))
            .setUsageHelpAutoWidth(true)
            .execute(args));
  }

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Which measurement?");
  }
}
