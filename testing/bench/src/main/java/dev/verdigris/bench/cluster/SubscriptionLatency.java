package dev.verdigris.bench.cluster;

import dev.verdigris.bench.harness.Latencies;
import dev.verdigris.bench.harness.Measurement;
import dev.verdigris.bench.harness.Scenario;
import dev.verdigris.cli.nodes.Polling;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/// Measures the latency from a commit to the live query event, for subscribers on the writing node
/// and on its peer.
record SubscriptionLatency(
    int perSecond, Duration warmUp, Duration measured, NetworkSettings network)
    implements Scenario {
  private static final Duration EVENT_POLL_INTERVAL = Duration.ofMillis(20);
  private static final Duration EVENT_TIMEOUT = Duration.ofSeconds(60);

  @Override
  public String name() {
    return "live";
  }

  @Override
  public String description() {
    return String.format(
        Locale.ROOT,
        "2 nodes, an HTTP subscriber on each, %d"
            + " one-row transactions/s on the first, %d s after a warm-up of %d s",
        perSecond,
        measured.toSeconds(),
        warmUp.toSeconds());
  }

  @Override
  public List<Measurement> run(Consumer<String> progress) throws IOException, InterruptedException {
    int first = rowsIn(warmUp);
    int rows = first + Math.max(1, rowsIn(measured));
    try (var fleet = new Fleet(2, ProbeRows.TABLE, network);
        TransactionClient api = fleet.api()) {
      progress.accept(name() + ": starting 2 nodes");
      fleet.start(2);
      var load = new Load(api, fleet.apis().subList(0, 1), 0, perSecond, rows);
      var poller = new RowPoller(fleet.databases().subList(0, 1), 1, rows);
      try (poller;
          var local = fleet.subscribe(0, rows);
          var remote = fleet.subscribe(1, rows)) {
        progress.accept(name() + ": writing " + rows + " rows");
        CpuTime before = CpuTime.by(fleet);
        load.run();
        boolean received =
            Polling.until(
                () ->
                    local.received() == rows
                        && remote.received() == rows
                        && poller.minRowsSeen() == rows,
                EVENT_POLL_INTERVAL,
                EVENT_TIMEOUT);
        if (!received) {
          throw new IllegalStateException(
              "events are missing after " + EVENT_TIMEOUT.toSeconds() + " s");
        }
        poller.close();
        CpuTime after = CpuTime.by(fleet);
        var measurements =
            new ArrayList<>(
                since(poller, local, first, rows)
                    .measurements("commit to event at the writer", null, null));
        measurements.addAll(
            since(poller, remote, first, rows)
                .measurements("commit to event at the peer", null, 10.0));
        measurements.addAll(poller.resolution().measurements("poll interval", null, null));
        measurements.addAll(after.since(before, rows));
        return measurements;
      }
    }
  }

  private static Latencies since(
      RowPoller poller, ProbeSubscriber subscriber, int first, int rows) {
    var nanos = new long[rows - first];
    for (int i = first; i < rows; i++) {
      nanos[i - first] = Math.max(0, subscriber.receivedNanos(i) - poller.seenNanos(0, 0, i));
    }
    return new Latencies(nanos);
  }

  private int rowsIn(Duration time) {
    return (int) Math.round(time.toMillis() / 1e3 * perSecond);
  }
}
