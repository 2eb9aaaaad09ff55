package dev.verdigris.bench.cluster;

import dev.verdigris.bench.scenario.Figure;
import dev.verdigris.bench.scenario.Latencies;
import dev.verdigris.bench.scenario.Scenario;
import dev.verdigris.cli.nodes.Waiting;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/// How soon a commit is an event for a client that follows a live query: at the node that wrote it,
/// and at its peer.
record SubscriptionLatency(int perSecond, Duration warmUp, Duration measured, WireSettings wire)
    implements Scenario {
  private static final Duration HEAR_PAUSE = Duration.ofMillis(20);
  private static final Duration HEAR_TIMEOUT = Duration.ofSeconds(60);

  @Override
  public String name() {
    return "live";
  }

  @Override
  public String description() {
    return String.format(
        Locale.ROOT,
        "2 nodes, a live query followed over HTTP on each, %d"
            + " one-row transactions/s on the first, %d s after a warm-up of %d s",
        perSecond,
        measured.toSeconds(),
        warmUp.toSeconds());
  }

  @Override
  public List<Figure> run(Consumer<String> progress) throws IOException, InterruptedException {
    int first = rowsIn(warmUp);
    int rows = first + Math.max(1, rowsIn(measured));
    try (var fleet = new Fleet(2, ProbeRows.TABLE, wire);
        Api api = fleet.api()) {
      progress.accept(name() + ": starting 2 nodes");
      fleet.start(2);
      var load = new Load(api, fleet.apis().subList(0, 1), 0, perSecond, rows);
      var watcher = new Watcher(fleet.databases().subList(0, 1), 1, rows);
      try (watcher;
          var here = fleet.follow(0, rows);
          var there = fleet.follow(1, rows)) {
        progress.accept(name() + ": writing " + rows + " rows");
        CpuTime before = CpuTime.by(fleet);
        load.run();
        boolean heard =
            Waiting.until(
                () -> here.heard() == rows && there.heard() == rows && watcher.leastSeen() == rows,
                HEAR_PAUSE,
                HEAR_TIMEOUT);
        if (!heard) {
          throw new IllegalStateException(
              "events are missing after " + HEAR_TIMEOUT.toSeconds() + " s");
        }
        watcher.close();
        CpuTime after = CpuTime.by(fleet);
        var figures =
            new ArrayList<>(
                since(watcher, here, first, rows).figures("commit to event here", null, null));
        figures.addAll(
            since(watcher, there, first, rows).figures("commit to event at the peer", null, 10.0));
        figures.addAll(watcher.resolution().figures("looks apart", null, null));
        figures.addAll(after.since(before, rows));
        return figures;
      }
    }
  }

  private static Latencies since(Watcher watcher, Follower follower, int first, int rows) {
    var nanos = new long[rows - first];
    for (int i = first; i < rows; i++) {
      nanos[i - first] = Math.max(0, follower.heardNanos(i) - watcher.seenNanos(0, 0, i));
    }
    return new Latencies(nanos);
  }

  private int rowsIn(Duration time) {
    return (int) Math.round(time.toMillis() / 1e3 * perSecond);
  }
}
