package dev.verdigris.bench;

import dev.verdigris.bench.comparison.PeersBench;
import dev.verdigris.bench.comparison.PeersReport;
import dev.verdigris.bench.comparison.PeersSettings;
import dev.verdigris.bench.comparison.Product;
import dev.verdigris.bench.comparison.VerdigrisProduct;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The `peers` subcommand, which compares Verdigris clusters with other products.
@Command(
    name = "peers",
    description =
        "Run the same workloads in turn on three-node clusters of Verdigris, etcd, NATS and"
            + " PostgreSQL. A missing product is installed if possible and skipped otherwise.",
    mixinStandardHelpOptions = true)
final class PeersCommand implements Callable<Integer> {
  private static final Path OUTPUT_DIRECTORY = Path.of("testing", "bench", "target");

  private final List<Product> others;

  @Option(
      names = "--only",
      paramLabel = "NAME",
      split = ",",
      description = "Run only these benchmarks and products; --list prints the names.")
  private List<String> only = List.of();

  @Option(
      names = "--build",
      paramLabel = "NAME=LAUNCHER",
      description =
          "Add another build as a product: the bin/verdigris of a Verdigris distribution, or a"
              + " compatible executable such as corrosion.")
  private Map<String, Path> builds = new LinkedHashMap<>();

  @Option(
      names = "--scale",
      paramLabel = "FACTOR",
      defaultValue = "1",
      description = "Scale factor for durations, rows and watchers (default: ${DEFAULT-VALUE}).")
  private double scale;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of measured rounds (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "File to write the results to (default: testing/bench/target/peers.json).")
  private Path json = OUTPUT_DIRECTORY.resolve("peers.json");

  @Option(names = "--list", description = "List the benchmarks and products and exit.")
  private boolean list;

  @Spec private CommandSpec spec;

  /// Creates the command.
  ///
  /// @param others the products that Verdigris can be compared with
  PeersCommand(List<Product> others) {
    this.others = List.copyOf(others);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    CommandLine command = spec.commandLine();
    var products = new ArrayList<>(others);
    PeersSettings settings;
    try {
      builds.forEach((name, launcher) -> products.add(new VerdigrisProduct(name, launcher)));
      settings = new PeersSettings(only, scale, rounds, OUTPUT_DIRECTORY.resolve("peers"));
      settings.check(products);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(command, String.valueOf(e.getMessage()), e);
    }
    if (list) {
      settings.names(products).forEach(command.getOut()::println);
      return 0;
    }
    PeersReport report = PeersBench.run(settings, products, Output.progress(command));
    Output.deliver(command, report.table(), report.json(), json);
    return 0;
  }
}
