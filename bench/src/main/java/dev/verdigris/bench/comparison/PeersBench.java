package dev.verdigris.bench.comparison;

import dev.verdigris.bench.harness.ProductSandbox;
import dev.verdigris.bench.harness.ReportHeader;
import dev.verdigris.bench.harness.ResourceUsage;
import dev.verdigris.bench.harness.ServerProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Runs the same benchmarks on every product in turn. Each product's three nodes stay up for the
/// whole run.
public final class PeersBench {
  private static final long POLL_MILLIS = 100;
  private static final int POLLS_MAX = 30;

  /// A cluster is idle if it uses at most this many CPU seconds between two polls.
  private static final double IDLE_CPU_SECONDS_MAX = 0.02;

  private record Contender(String name, Deployment cluster) {}

  private final List<Contender> contenders;
  private final PeersSettings settings;
  private final Consumer<String> progress;

  /// Messages about benchmarks that a product failed.
  private final List<String> failures = new ArrayList<>();

  /// The next unused row group. Group 0 is reserved for the clusters themselves.
  private int groups = 1;

  private PeersBench(
      List<Contender> contenders, PeersSettings settings, Consumer<String> progress) {
    this.contenders = contenders;
    this.settings = settings;
    this.progress = progress;
  }

  /// Runs the comparison.
  ///
  /// @param others the products to compare Verdigris with
  /// @param progress receives progress messages
  public static PeersReport run(
      PeersSettings settings, List<Product> others, Consumer<String> progress)
      throws IOException, InterruptedException {
    ReportHeader header = ReportHeader.begin("peers");
    List<Product> products = settings.products(others);
    var notices = new ArrayList<String>();
    var contenders = new ArrayList<Contender>();
    var sandboxes = Collections.synchronizedList(new ArrayList<ProductSandbox>());
    Runtime.getRuntime().addShutdownHook(new Thread(() -> closeAll(sandboxes), "sandbox-cleanup"));
    try {
      for (Product product : products) {
        progress.accept("starting three nodes of " + product.name());
        var sandbox = new ProductSandbox(settings.programs(), progress);
        sandboxes.add(sandbox);
        try {
          contenders.add(new Contender(product.name(), product.start(sandbox)));
        } catch (NotInstalledException missing) {
          notices.add(product.name() + " was skipped: " + missing.getMessage());
          progress.accept(notices.getLast());
        }
      }
      var bench = new PeersBench(contenders, settings, progress);
      List<ResultRow> lines = bench.run(settings.benchmarks());
      List<PeersReport.Peer> peers =
          contenders.stream()
              .map(contender ->
                  new PeersReport.Peer(
                      contender.name(),
                      contender.cluster().version(),
                      contender.cluster().writeGuarantee()))
              .toList();

      notices.addAll(bench.failures);
      return new PeersReport(settings, header.finish(), peers, notices, lines);
    } finally {
      contenders.forEach(contender -> contender.cluster().close());
      closeAll(sandboxes);
    }
  }

  private static void closeAll(List<ProductSandbox> sandboxes) {
    List.copyOf(sandboxes).forEach(ProductSandbox::close);
  }

  private List<ResultRow> run(List<ComparisonBenchmark> benchmarks)
      throws IOException, InterruptedException {
    var lines = new ArrayList<ResultRow>();
    boolean isWarm = false;
    for (ComparisonBenchmark benchmark : benchmarks) {
      List<ResultRow> benchmarkRows = benchmark.metrics().stream().map(ResultRow::new).toList();
      if (benchmark.needsWarmNodes() && !isWarm) {
        for (ComparisonBenchmark first : settings.warmUp()) {
          warmUp(first);
        }
        isWarm = true;
      }
      if (!benchmark.isSingleRound()) {
        warmUp(benchmark);
      }
      for (int round = 1; round <= (benchmark.isSingleRound() ? 1 : settings.rounds()); round++) {
        round(benchmark, round, benchmarkRows);
      }
      lines.addAll(benchmarkRows);
    }
    return lines;
  }

  private void warmUp(ComparisonBenchmark benchmark) throws IOException, InterruptedException {
    round(benchmark, 0, benchmark.metrics().stream().map(ResultRow::new).toList());
  }

  /// Runs one round on every product.
  ///
  /// @param round 0 for a warm-up; also determines which product goes first
  private void round(ComparisonBenchmark benchmark, int round, List<ResultRow> lines)
      throws IOException, InterruptedException {
    var order = new ArrayList<>(contenders);
    Collections.rotate(order, -round);
    var ends = new ArrayList<Long>();
    for (Contender contender : order) {
      double[] values = runOnProduct(benchmark, contender);
      ends.add(System.nanoTime());
      recordResults(benchmark, round, contender, values, lines.subList(0, values.length));
      awaitIdle(contender.cluster());
    }
    for (int i = 0; i < order.size(); i++) {
      double[] values = benchmark.measureAfterRound(order.get(i).cluster(), ends.get(i));
      if (values.length > 0) {
        recordResults(
            benchmark,
            round,
            order.get(i),
            values,
            lines.subList(lines.size() - values.length, lines.size()));
      }
    }
  }

  /// Runs a benchmark on one product. A failure yields NaN values, so the other products' results
  /// are kept.
  private double[] runOnProduct(ComparisonBenchmark benchmark, Contender contender)
      throws InterruptedException {
    try {
      // A cluster that has lost a node does less work, which would skew the result.
      contender.cluster().nodes().forEach(ServerProcess::requireRunning);
      return benchmark.run(contender.cluster(), groups++);
    } catch (IOException | IllegalStateException failure) {
      failures.add(
          "%s failed at %s: %s"
              .formatted(
                  contender.name(),
                  benchmark.name(),
                  String.valueOf(failure.getMessage()).lines().findFirst().orElse("")));
      progress.accept(failures.getLast());
      var none = new double[benchmark.runMetricCount()];
      Arrays.fill(none, Double.NaN);
      return none;
    }
  }

  private void recordResults(
      ComparisonBenchmark benchmark,
      int round,
      Contender contender,
      double[] values,
      List<ResultRow> lines) {
    var output = new ArrayList<String>();
    for (int i = 0; i < values.length; i++) {
      Metric metric = lines.get(i).metric();
      lines.get(i).add(contender.name(), values[i]);
      output.add(metric.format(values[i]) + " " + metric.unit());
    }
    progress.accept(
        "%s, %s: %s %s"
            .formatted(
                benchmark.name(),
                round == 0 ? "warming up" : "round " + round,
                contender.name(),
                String.join(", ", output)));
  }

  /// Waits for a cluster's background work to finish so that it does not disturb the next product.
  private static void awaitIdle(Deployment cluster) throws InterruptedException {
    double before = ResourceUsage.cpuSeconds(cluster.nodes());
    for (int poll = 0; poll < POLLS_MAX; poll++) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      double now = ResourceUsage.cpuSeconds(cluster.nodes());
      if (now - before <= IDLE_CPU_SECONDS_MAX) {
        return;
      }
      before = now;
    }
  }
}
