package dev.verdigris.bench;

import dev.verdigris.bench.comparison.PeersBench;
import dev.verdigris.bench.comparison.PeersSettings;
import dev.verdigris.bench.comparison.Product;
import dev.verdigris.bench.comparison.VerdigrisProduct;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The `peers` subcommand, which compares Verdigris clusters with other products.
@Command(
    name = "peers",
    description =
        "Run the same workloads in turn on three-node clusters of Verdigris, etcd, NATS and"
            + " PostgreSQL. A missing product is installed if possible and skipped otherwise.")
final class PeersCommand extends ReportCommand {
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
      description =
          "Scale factor for durations, rows and watchers, but not for the samples of a latency"
              + " (default: ${DEFAULT-VALUE}).")
  private double scale;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of measured rounds (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(names = "--list", description = "List the benchmarks and products and exit.")
  private boolean list;

  /// Creates the command.
  ///
  /// @param others the products that Verdigris can be compared with
  PeersCommand(List<Product> others) {
    this.others = List.copyOf(others);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    var products = new ArrayList<>(others);
    PeersSettings settings =
        validated(() -> {
          builds.forEach((name, launcher) -> products.add(new VerdigrisProduct(name, launcher)));
          var unchecked = new PeersSettings(only, scale, rounds, OUTPUT_DIRECTORY.resolve("peers"));
          unchecked.check(products);
          return unchecked;
        });
    return list
        ? list(settings.names(products))
        : deliver(PeersBench.run(settings, products, this::progress));
  }
}
