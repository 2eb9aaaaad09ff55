package dev.verdigris.bench;

import dev.verdigris.bench.accuracy.AccuracyBench;
import dev.verdigris.bench.accuracy.AccuracyReport;
import dev.verdigris.bench.accuracy.Fault;
import dev.verdigris.bench.accuracy.Isolation;
import dev.verdigris.bench.accuracy.Product;
import dev.verdigris.bench.discovery.DiscoveryBench;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// The `accuracy` subcommand, which compares DNS answers under faults with Consul's.
@Command(
    name = "accuracy",
    description =
        "Measure how long the DNS answers of Verdigris and Consul are wrong under faults, on five"
            + " hosts in network namespaces. Needs Linux, root, iproute2, nftables and e2fsprogs.",
    mixinStandardHelpOptions = true)
final class AccuracyCommand implements Callable<Integer> {
  @Option(
      names = "--faults",
      paramLabel = "FAULT",
      split = ",",
      description = "The faults to inject, of ${COMPLETION-CANDIDATES} (default: all).")
  private @Nullable Set<Fault> faults;

  @Option(
      names = "--products",
      paramLabel = "PRODUCT",
      split = ",",
      description = "The products to run, of ${COMPLETION-CANDIDATES} (default: both).")
  private @Nullable Set<Product> products;

  @Option(
      names = "--consul",
      paramLabel = "FILE",
      description = "Consul's executable (default: version 1.7.3, installed with micromamba).")
  private @Nullable Path consul;

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "File to write the results to (default: testing/bench/target/accuracy.json).")
  private Path json = Path.of("testing", "bench", "target", "accuracy.json");

  @Option(names = Isolation.OPTION, hidden = true)
  private @Nullable Path directory;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException, InterruptedException {
    CommandLine command = spec.commandLine();
    Set<Product> selected = products == null ? EnumSet.allOf(Product.class) : products;
    if (directory == null) {
      List<String> arguments = new ArrayList<>(command.getParseResult().originalArgs());
      if (consul == null && selected.contains(Product.CONSUL)) {
        arguments.add("--consul=" + DiscoveryBench.installConsul(Output.progress(command)));
      }
      return Isolation.run(Main.class, arguments);
    }
    Isolation.enter();
    var bench = new AccuracyBench(directory, consul, Output.progress(command));
    AccuracyReport report = bench.run(selected, faults == null ? Set.of(Fault.values()) : faults);
    Output.deliver(command, report.table(), report.json(), json);
    return report.isComplete() ? 0 : 1;
  }
}
