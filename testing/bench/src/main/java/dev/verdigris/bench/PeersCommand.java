package dev.verdigris.bench;

import dev.verdigris.bench.comparison.OurProduct;
import dev.verdigris.bench.comparison.PeersBench;
import dev.verdigris.bench.comparison.PeersReport;
import dev.verdigris.bench.comparison.PeersSettings;
import dev.verdigris.bench.comparison.Product;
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

/// Compares whole nodes with other products.
@Command(
    name = "peers",
    description =
        "Three nodes of Verdigris, etcd, NATS and PostgreSQL each do the same, in"
            + " turns. What is not installed is fetched, or left out.",
    mixinStandardHelpOptions = true)
final class PeersCommand implements Callable<Integer> {
  private static final Path FOLDER = Path.of("bench", "target");

  private final List<Product> others;

  @Option(
      names = "--only",
      paramLabel = "NAME",
      split = ",",
      description = "Only these works, beside only these products; --list has the names.")
  private List<String> only = List.of();

  @Option(
      names = "--build",
      paramLabel = "NAME=LAUNCHER",
      description =
          "Another build of" + " Verdigris as one more product: bin/verdigris of its distribution.")
  private Map<String, Path> builds = new LinkedHashMap<>();

  @Option(
      names = "--scale",
      paramLabel = "FACTOR",
      defaultValue = "1",
      description = "Length of turns, rows and watchers (${DEFAULT-VALUE}).")
  private double scale;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description = "How many turns each has that count (${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "Where the results go (testing/bench/target/peers.json).")
  private Path json = FOLDER.resolve("peers.json");

  @Option(names = "--list", description = "Only list the works and the products.")
  private boolean list;

  @Spec private CommandSpec spec;

  /// @param others what Verdigris can be compared with
  PeersCommand(List<Product> others) {
    this.others = List.copyOf(others);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    CommandLine command = spec.commandLine();
    var products = new ArrayList<>(others);
    PeersSettings settings;
    try {
      builds.forEach((name, launcher) -> products.add(new OurProduct(name, launcher)));
      settings = new PeersSettings(only, scale, rounds, FOLDER.resolve("peers"));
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
