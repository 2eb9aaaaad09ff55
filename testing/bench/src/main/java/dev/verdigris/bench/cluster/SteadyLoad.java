package dev.verdigris.bench.cluster;

import dev.verdigris.bench.harness.Measurement;
import dev.verdigris.bench.harness.Scenario;
import dev.verdigris.cli.nodes.Polling;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Measures how soon a commit is visible on other nodes while all nodes write at a fixed rate.
///
/// @param perSecond the total rate of one-row transactions
/// @param p50Max the goal for the median commit-to-visible latency in milliseconds, or NaN for none
/// @param p99Max the same goal for the 99th percentile
record SteadyLoad(
    String name,
    int nodes,
    double perSecond,
    Duration warmUp,
    Duration measured,
    double p50Max,
    double p99Max,
    NetworkSettings network)
    implements Scenario {
  /// The factor by which the write rate is raised during warm-up, so that JIT compilation finishes
  /// before the measurement.
  private static final int WARMING_FACTOR = 4;

  private static final Duration ARRIVE_PAUSE = Duration.ofMillis(20);
  private static final Duration ARRIVE_TIMEOUT = Duration.ofMinutes(5);

  @Override
  public String description() {
    String between =
        network.isNone()
            ? ""
            : String.format(
                Locale.ROOT,
                ", %.1f ms packet delay, %.1f %% loss",
                network.delay().toNanos() / 1e6,
                network.loss() * 100);
    return String.format(
        Locale.ROOT,
        "%d nodes, %.0f one-row transactions/s round-robin,"
            + " %d s after a warm-up of %d s at %d times the rate%s",
        nodes,
        perSecond,
        measured.toSeconds(),
        warmUp.toSeconds(),
        WARMING_FACTOR,
        between);
  }

  @Override
  public List<Measurement> run(Consumer<String> progress) throws IOException, InterruptedException {
    int rows = Math.max(1, rowsIn(measured));
    try (var fleet = new Fleet(nodes, ProbeRows.TABLE, network);
        TransactionClient api = fleet.api()) {
      progress.accept(name + ": starting " + nodes + " nodes");
      fleet.start(nodes);
      CpuTime cold = CpuTime.by(fleet);
      progress.accept(name + ": warming up");
      int warming = warmUp(fleet, api);
      fleet.awaitConvergence(fleet.nodes(), ARRIVE_TIMEOUT);

      progress.accept(name + ": writing " + rows * nodes + " rows");
      long duplicatesBefore = fleet.duplicates();
      var load = new Load(api, fleet.apis(), 0, perSecond, rows);
      var poller = new RowPoller(fleet.databases(), nodes, rows);
      CpuTime warm = CpuTime.by(fleet);
      try (poller) {
        load.run();
        boolean arrived =
            Polling.until(() -> poller.minRowsSeen() == rows, ARRIVE_PAUSE, ARRIVE_TIMEOUT);
        if (!arrived) {
          throw new IllegalStateException(
              "rows are missing on some node after " + ARRIVE_TIMEOUT.toSeconds() + " s");
        }
      }
      CpuTime after = CpuTime.by(fleet);
      // Use the earlier of the two commit observations, because the poller may have been
      // descheduled.
      var measurements =
          new ArrayList<>(
              poller
                  .latencies(
                      0,
                      rows,
                      (writer, number) ->
                          Math.min(
                              poller.seenNanos(writer, writer, number),
                              load.responseNanos(writer, number)))
                  .measurements("commit to visible elsewhere", goal(p50Max), goal(p99Max)));
      measurements.addAll(
          poller
              .latencies(0, rows, load::dueNanos)
              .measurements("request to visible elsewhere", null, null));
      measurements.addAll(
          load.responseLatencies(0, rows).measurements("write latency", null, null));
      measurements.addAll(poller.resolution().measurements("poll interval", null, null));
      measurements.add(
          Measurement.of(
              "duplicates per row and receiver",
              (double) (fleet.duplicates() - duplicatesBefore) / rows / nodes / (nodes - 1),
              ""));
      measurements.addAll(after.since(warm, rows * nodes));
      measurements.add(
          Measurement.of(
              "CPU of all nodes per transaction while warming up",
              warm.nodes().minus(cold.nodes()).toNanos() / 1e3 / warming / nodes,
              "us"));
      return measurements;
    }
  }

  /// Writes as many rows as the nodes accept during the warm-up period.
  ///
  /// @return the number of rows written per node
  private int warmUp(Fleet fleet, TransactionClient api) throws InterruptedException {
    var load =
        new Load(
            api,
            fleet.apis(),
            nodes,
            perSecond * WARMING_FACTOR,
            Math.max(1, rowsIn(warmUp) * WARMING_FACTOR));
    CompletableFuture.delayedExecutor(warmUp.toMillis(), TimeUnit.MILLISECONDS).execute(load::stop);
    return Math.max(1, load.run());
  }

  private static @Nullable Double goal(double max) {
    return Double.isNaN(max) ? null : max;
  }

  /// Returns the number of rows that each node writes in `time`.
  private int rowsIn(Duration time) {
    return (int) Math.round(time.toMillis() / 1e3 * perSecond / nodes);
  }
}
