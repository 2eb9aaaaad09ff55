package dev.verdigris.bench;

import dev.verdigris.bench.accuracy.AccuracyBench;
import dev.verdigris.bench.accuracy.Fault;
import dev.verdigris.bench.accuracy.FleetBench;
import dev.verdigris.bench.accuracy.FleetPlan;
import dev.verdigris.bench.accuracy.Isolation;
import dev.verdigris.bench.accuracy.Product;
import dev.verdigris.bench.discovery.DiscoveryBench;
import dev.verdigris.cli.nodes.JavaCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The `accuracy` subcommand, which compares DNS answers under faults with Consul's.
@Command(
    name = "accuracy",
    description =
        "Measure how long the DNS answers of Verdigris and Consul are wrong under faults, on five"
            + " hosts in network namespaces. Needs Linux, root, iproute2, nftables and e2fsprogs.")
final class AccuracyCommand extends ReportCommand {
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
      description =
          "The products to run, of ${COMPLETION-CANDIDATES} (default: all but TABLE, which is"
              + " Verdigris with instances from a table).")
  private @Nullable Set<Product> products;

  @Option(
      names = "--consul",
      paramLabel = "FILE",
      description = "Consul's executable (default: version 1.7.3, installed with micromamba).")
  private @Nullable Path consul;

  @Option(
      names = "--verdigris",
      paramLabel = "FILE",
      description = "The launcher of the Verdigris to measure (default: this build's).")
  private @Nullable Path verdigris;

  @Option(
      names = "--baseline",
      paramLabel = "FILE",
      description = "The launcher of a second Verdigris to measure, such as the previous release.")
  private @Nullable Path baseline;

  @Option(
      names = "--testbeds",
      paramLabel = "N",
      description =
          "The number of clusters per product, which share the faults and run at the same time"
              + " (default: ${DEFAULT-VALUE}).")
  private int testbeds = 2;

  @Option(
      names = "--hosts",
      paramLabel = "N",
      description = "Instead of faults on testbeds, kill and partition one cluster of this size.")
  private @Nullable Integer hosts;

  @Option(names = Isolation.OPTION, hidden = true)
  private @Nullable Path directory;

  @Override
  public Integer call() throws IOException, InterruptedException {
    require(
        testbeds >= 1 && testbeds <= AccuracyBench.TESTBEDS_MAX,
        "--testbeds must be from 1 to " + AccuracyBench.TESTBEDS_MAX + ", but is " + testbeds);
    Integer size = hosts;
    FleetPlan fleet = size == null ? null : validated(() -> new FleetPlan(size));
    require(fleet == null || faults == null, "--hosts cannot be combined with --faults");
    require(fleet == null || baseline == null, "--hosts cannot be combined with --baseline");
    Set<Product> selected =
        products == null ? EnumSet.complementOf(EnumSet.of(Product.TABLE)) : products;
    require(
        fleet == null || !selected.contains(Product.TABLE),
        "--hosts cannot be combined with the product TABLE");
    if (directory == null) {
      List<String> arguments = new ArrayList<>(spec.commandLine().getParseResult().originalArgs());
      if (consul == null && selected.contains(Product.CONSUL)) {
        arguments.add("--consul=" + DiscoveryBench.installConsul(this::progress));
      }
      return Isolation.run(Main.class, arguments);
    }
    Isolation.enter();
    var programs = new EnumMap<Product, Path>(Product.class);
    Path launcher =
        verdigris == null ? Path.of(System.getProperty(JavaCommand.LAUNCHER)) : verdigris;
    programs.put(Product.VERDIGRIS, launcher);
    programs.put(Product.TABLE, launcher);
    if (baseline != null) {
      programs.put(Product.BASELINE, baseline);
    }
    if (consul != null) {
      programs.put(Product.CONSUL, consul);
    }
    programs.keySet().retainAll(selected);
    if (fleet != null) {
      return deliver(new FleetBench(directory, fleet, this::progress).run(programs));
    }
    var bench = new AccuracyBench(directory, programs, this::progress);
    return deliver(bench.run(faults == null ? Set.of(Fault.values()) : faults, testbeds));
  }
}
