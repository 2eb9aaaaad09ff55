package dev.verdigris.bench;

import dev.verdigris.bench.comparison.Product;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The entry point of the benchmarks. Parses the command line and dispatches to a subcommand.
@Command(
    name = "bench/run",
    description = "Run the Verdigris benchmarks. See docs/performance.md.",
    footer = "`bench/run links --help` describes the benchmark on emulated distant links.",
    mixinStandardHelpOptions = true,
    subcommands = {
      DiscoveryCommand.class,
      AccuracyCommand.class,
      CrowdCommand.class,
      ReceiverCommand.class,
      SettledCommand.class,
      RoutingCommand.class,
      ReleaseCommand.class,
      PostgresCommand.class,
      TortureCommand.class,
      ReadYourWritesCommand.class,
      DiscardsCommand.class,
      ChaosCommand.class
    })
public final class Main implements Runnable {
  @Spec private CommandSpec spec;

  Main() {}

  /// Runs one subcommand and exits with its exit code.
  public static void main(String[] args) {
    run(args, List.of());
  }

  /// Like `main`, with additional products.
  ///
  /// @param others the products that `peers` compares Verdigris with; their clients are not
  ///     dependencies of this module
  public static void run(String[] args, List<Product> others) {
    System.exit(
        new CommandLine(new Main())
            .addSubcommand(new PeersCommand(others))
            .setUsageHelpAutoWidth(true)
            .execute(args));
  }

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "Missing subcommand: specify the benchmark to run");
  }
}
