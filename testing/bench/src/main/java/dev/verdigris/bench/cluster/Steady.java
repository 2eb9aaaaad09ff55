package dev.verdigris.bench.cluster;

import dev.verdigris.bench.scenario.CacheWarmthProbe;
import dev.verdigris.bench.scenario.Figure;
import dev.verdigris.bench.scenario.Scenario;
import dev.verdigris.cli.nodes.Waiting;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// How soon a commit is visible on the other nodes, while all write at a steady rate.
///
/// @param perSecond one-row transactions of all nodes together
/// @param p50Max goal of commit to visible, in milliseconds; NaN for none
/// @param p99Max as well
record Steady(
    String name,
    int nodes,
    double perSecond,
    Duration warmUp,
    Duration measured,
    double p50Max,
    double p99Max,
    WireSettings wire)
    implements Scenario {
  /// How much faster rows are written while the nodes warm up, so that what is measured is not
  /// how Java compiles them.
  private static final int WARMING_FACTOR = 4;

  private static final Duration ARRIVE_PAUSE = Duration.ofMillis(20);
  private static final Duration ARRIVE_TIMEOUT = Duration.ofMinutes(5);

  @Override
  public String description() {
    String between =
        wire.isNone()
            ? ""
            : String.format(
                Locale.ROOT,
                ", packets %.1f ms late, %.1f %% lost",
                wire.delay().toNanos() / 1e6,
                wire.loss() * 100);
    return String.format(
        Locale.ROOT,
        "%d nodes, %.0f one-row transactions/s in turn to all,"
            + " %d s after a warm-up of %d s at %d times the rate%s",
        nodes,
        perSecond,
        measured.toSeconds(),
        warmUp.toSeconds(),
        WARMING_FACTOR,
        between);
  }

  @Override
  public List<Figure> run(Consumer<String> progress) throws IOException, InterruptedException {
    int rows = Math.max(1, rowsIn(measured));
    List<Figure> machine = CacheWarmthProbe.figures();
    try (var fleet = new Fleet(nodes, ProbeRows.TABLE, wire);
        Api api = fleet.api()) {
      progress.accept(name + ": starting " + nodes + " nodes");
      fleet.start(nodes);
      CpuTime cold = CpuTime.by(fleet);
      progress.accept(name + ": warming up");
      int warming = warmUp(fleet, api);
      fleet.awaitAgreement(fleet.nodes(), ARRIVE_TIMEOUT);

      progress.accept(name + ": writing " + rows * nodes + " rows");
      long duplicatesBefore = fleet.duplicates();
      var load = new Load(api, fleet.apis(), 0, perSecond, rows);
      var watcher = new Watcher(fleet.databases(), nodes, rows);
      CpuTime warm = CpuTime.by(fleet);
      try (watcher) {
        load.run();
        boolean arrived =
            Waiting.until(() -> watcher.leastSeen() == rows, ARRIVE_PAUSE, ARRIVE_TIMEOUT);
        if (!arrived) {
          throw new IllegalStateException(
              "rows are missing on some node after " + ARRIVE_TIMEOUT.toSeconds() + " s");
        }
      }
      CpuTime after = CpuTime.by(fleet);
      // Whichever told first: the watcher may have been kept from looking.
      var figures =
          new ArrayList<>(
              watcher
                  .latencies(
                      0,
                      rows,
                      (writer, number) ->
                          Math.min(
                              watcher.seenNanos(writer, writer, number),
                              load.answeredNanos(writer, number)))
                  .figures("commit to visible elsewhere", goal(p50Max), goal(p99Max)));
      figures.addAll(
          watcher
              .latencies(0, rows, load::dueNanos)
              .figures("request to visible elsewhere", null, null));
      figures.addAll(load.answers(0, rows).figures("answer", null, null));
      figures.addAll(watcher.resolution().figures("looks apart", null, null));
      figures.add(
          Figure.of(
              "copies beyond the first, per row and receiver",
              (double) (fleet.duplicates() - duplicatesBefore) / rows / nodes / (nodes - 1),
              ""));
      figures.addAll(after.since(warm, rows * nodes));
      figures.add(
          Figure.of(
              "CPU of all nodes per transaction while warming up",
              warm.nodes().minus(cold.nodes()).toNanos() / 1e3 / warming / nodes,
              "us"));
      figures.addAll(machine);
      return figures;
    }
  }

  /// As many rows as the nodes take in the time there is.
  ///
  /// @return how many each has written
  private int warmUp(Fleet fleet, Api api) throws InterruptedException {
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

  /// Of each node.
  private int rowsIn(Duration time) {
    return (int) Math.round(time.toMillis() / 1e3 * perSecond / nodes);
  }
}
