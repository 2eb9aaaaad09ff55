package dev.verdigris.bench.comparison;

import dev.verdigris.bench.engine.Machine;
import dev.verdigris.bench.engine.ReportHeader;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Has all products do the same works, in turns, each on three nodes that run all the time.
public final class PeersBench {
  private static final long LOOK_MILLIS = 100;
  private static final int LOOKS_MAX = 30;

  /// Seconds of processor time between two looks: less is rest.
  private static final double REST_SECONDS_MAX = 0.02;

  private record Contender(String name, Cluster cluster) {}

  private final List<Contender> contenders;
  private final PeersSettings settings;
  private final Consumer<String> progress;

  /// Sentences about works that a product could not do.
  private final List<String> failures = new ArrayList<>();

  /// The first is the clusters' own.
  private int groups = 1;

  private PeersBench(
      List<Contender> contenders, PeersSettings settings, Consumer<String> progress) {
    this.contenders = contenders;
    this.settings = settings;
    this.progress = progress;
  }

  /// @param others what Verdigris is compared with
  /// @param progress told in a line what goes on
  public static PeersReport run(
      PeersSettings settings, List<Product> others, Consumer<String> progress)
      throws IOException, InterruptedException {
    Instant start = Instant.now();
    Machine machine = Machine.current();
    List<Product> products = settings.products(others);
    var absent = new ArrayList<String>();
    var contenders = new ArrayList<Contender>();
    var sites = Collections.synchronizedList(new ArrayList<ProductSandbox>());
    Runtime.getRuntime().addShutdownHook(new Thread(() -> closeAll(sites), "end"));
    try {
      for (Product product : products) {
        progress.accept("starting three nodes of " + product.name());
        var site = new ProductSandbox(settings.programs(), progress);
        sites.add(site);
        try {
          contenders.add(new Contender(product.name(), product.start(site)));
        } catch (NotInstalled missing) {
          absent.add(product.name() + " is left out: " + missing.getMessage());
          progress.accept(absent.getLast());
        }
      }
      var bench = new PeersBench(contenders, settings, progress);
      List<Line> lines = bench.run(settings.works());
      List<PeersReport.Peer> peers =
          contenders.stream()
              .map(
                  contender ->
                      new PeersReport.Peer(
                          contender.name(),
                          contender.cluster().version(),
                          contender.cluster().promise()))
              .toList();
      var envelope =
          new ReportHeader("peers", machine, start, Duration.between(start, Instant.now()));
      absent.addAll(bench.failures);
      return new PeersReport(settings, envelope, peers, absent, lines);
    } finally {
      contenders.forEach(contender -> contender.cluster().close());
      closeAll(sites);
    }
  }

  private static void closeAll(List<ProductSandbox> sites) {
    List.copyOf(sites).forEach(ProductSandbox::close);
  }

  private List<Line> run(List<ComparisonBenchmark> works) throws IOException, InterruptedException {
    var lines = new ArrayList<Line>();
    boolean isWarm = false;
    for (ComparisonBenchmark work : works) {
      List<Line> its = work.measures().stream().map(Line::new).toList();
      if (work.isOfWarmNodes() && !isWarm) {
        for (ComparisonBenchmark first : settings.warmUp()) {
          warmUp(first);
        }
        isWarm = true;
      }
      if (!work.isOnce()) {
        warmUp(work);
      }
      for (int round = 1; round <= (work.isOnce() ? 1 : settings.rounds()); round++) {
        round(work, round, its);
      }
      lines.addAll(its);
    }
    return lines;
  }

  private void warmUp(ComparisonBenchmark work) throws IOException, InterruptedException {
    round(work, 0, work.measures().stream().map(Line::new).toList());
  }

  /// @param round 0 to warm up; decides who comes first
  private void round(ComparisonBenchmark work, int round, List<Line> lines)
      throws IOException, InterruptedException {
    var order = new ArrayList<>(contenders);
    Collections.rotate(order, -round);
    var ends = new ArrayList<Long>();
    for (Contender contender : order) {
      double[] values = turn(work, contender);
      ends.add(System.nanoTime());
      take(work, round, contender, values, lines.subList(0, values.length));
      awaitRest(contender.cluster());
    }
    for (int i = 0; i < order.size(); i++) {
      double[] values = work.afterwards(order.get(i).cluster(), ends.get(i));
      if (values.length > 0) {
        take(
            work,
            round,
            order.get(i),
            values,
            lines.subList(lines.size() - values.length, lines.size()));
      }
    }
  }

  /// What a product fails to do is left out, so that the others' figures are not lost with it.
  private double[] turn(ComparisonBenchmark work, Contender contender) throws InterruptedException {
    try {
      // Two nodes have less to do than three.
      contender.cluster().nodes().forEach(ServerProcess::requireRunning);
      return work.turn(contender.cluster(), groups++);
    } catch (IOException | IllegalStateException failure) {
      failures.add(
          "%s failed at %s: %s"
              .formatted(
                  contender.name(),
                  work.name(),
                  String.valueOf(failure.getMessage()).lines().findFirst().orElse("")));
      progress.accept(failures.getLast());
      var none = new double[work.turnMeasures()];
      Arrays.fill(none, Double.NaN);
      return none;
    }
  }

  private void take(
      ComparisonBenchmark work, int round, Contender contender, double[] values, List<Line> lines) {
    var said = new ArrayList<String>();
    for (int i = 0; i < values.length; i++) {
      Measure measure = lines.get(i).measure();
      lines.get(i).add(contender.name(), values[i]);
      said.add(measure.format(values[i]) + " " + measure.unit());
    }
    progress.accept(
        "%s, %s: %s %s"
            .formatted(
                work.name(),
                round == 0 ? "warming up" : "round " + round,
                contender.name(),
                String.join(", ", said)));
  }

  /// What a cluster still has to tidy up shall not be in the way of the next one.
  private static void awaitRest(Cluster cluster) throws InterruptedException {
    double before = Usage.cpuSeconds(cluster.nodes());
    for (int look = 0; look < LOOKS_MAX; look++) {
      TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
      double now = Usage.cpuSeconds(cluster.nodes());
      if (now - before <= REST_SECONDS_MAX) {
        return;
      }
      before = now;
    }
  }
}
