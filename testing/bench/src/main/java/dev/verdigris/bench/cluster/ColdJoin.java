package dev.verdigris.bench.cluster;

import dev.verdigris.bench.harness.Latencies;
import dev.verdigris.bench.harness.Measurement;
import dev.verdigris.bench.harness.Scenario;
import dev.verdigris.cli.nodes.NodeProcess;
import dev.verdigris.cli.nodes.Polling;
import dev.verdigris.client.ClientException;
import dev.verdigris.client.RowSink;
import dev.verdigris.client.Statement;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Measures how long a new node takes to replicate a large database, and how that affects writers
/// on the source nodes.
record ColdJoin(int rows, double perSecond, Duration measured, NetworkSettings network)
    implements Scenario {
  private static final int SOURCE_NODES = 2;
  private static final int ROWS_PER_TRANSACTION = 10_000;
  private static final Duration CONVERGENCE_TIMEOUT = Duration.ofMinutes(15);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /// The maximum number of writes per writer during the join.
  private static final int WRITES_MAX = 1_000_000;

  /// The maximum acceptable slowdown of writes at the 99th percentile.
  private static final double SLOWER_MAX = 1.1;

  private static final String SCHEMA =
      ProbeRows.TABLE
          + """
          CREATE TABLE machines (id INTEGER PRIMARY KEY NOT NULL, name TEXT, region TEXT,
              memory INTEGER);
          """;

  @Override
  public String name() {
    return "cold-join";
  }

  @Override
  public String description() {
    return "an empty node joins two nodes with "
        + rows
        + " rows, written "
        + ROWS_PER_TRANSACTION
        + " per transaction, while they process "
        + (int) perSecond
        + " one-row transactions/s";
  }

  @Override
  public List<Measurement> run(Consumer<String> progress) throws IOException, InterruptedException {
    try (var fleet = new Fleet(SOURCE_NODES + 1, SCHEMA, network);
        TransactionClient api = fleet.api()) {
      NodeProcess joiner = fleet.nodes().getLast();
      progress.accept(name() + ": starting " + SOURCE_NODES + " nodes");
      fleet.start(SOURCE_NODES);
      progress.accept(name() + ": writing " + rows + " rows");
      fill(fleet, api);
      fleet.awaitConvergence(fleet.nodes().subList(0, SOURCE_NODES), CONVERGENCE_TIMEOUT);

      progress.accept(name() + ": measuring the baseline");
      List<URI> writers = fleet.apis().subList(0, SOURCE_NODES);
      int number = (int) Math.round(measured.toMillis() / 1e3 * perSecond / SOURCE_NODES);
      // Warm up for half the duration at four times the rate, so that both measured loads run on
      // warm nodes.
      new Load(api, writers, 2 * SOURCE_NODES, 4 * perSecond, 2 * number).run();
      var baseline = new Load(api, writers, 0, perSecond, number);
      baseline.run();

      progress.accept(name() + ": a node joins");
      var duringJoin = new Load(api, writers, SOURCE_NODES, perSecond, WRITES_MAX);
      var writing = new FutureTask<>(duringJoin::run);
      Thread.ofPlatform().name("load").start(writing);
      long begin = System.nanoTime();
      double readySeconds;
      double caughtUpSeconds;
      try {
        joiner.yieldToOthers(); // in production it would have its own machine
        joiner.start();
        joiner.awaitReady();
        readySeconds = secondsSince(begin);
        awaitRows(joiner);
        caughtUpSeconds = secondsSince(begin);
      } finally {
        duringJoin.stop();
      }
      int sent = writing.get();
      fleet.awaitConvergence(fleet.nodes(), CONVERGENCE_TIMEOUT);
      return measurements(
          baseline.responseLatencies(0, number),
          duringJoin.responseLatencies(0, sent),
          readySeconds,
          caughtUpSeconds);
    } catch (ExecutionException failure) {
      throw new IllegalStateException(failure.getCause());
    }
  }

  private List<Measurement> measurements(
      Latencies baseline, Latencies duringJoin, double readySeconds, double caughtUpSeconds) {
    var measurements = new ArrayList<Measurement>();
    measurements.add(Measurement.of("time until the new node serves", readySeconds, "s"));
    measurements.add(Measurement.of("time until it has all rows", caughtUpSeconds, "s"));
    measurements.add(
        Measurement.of("rows transferred", rows / (caughtUpSeconds - readySeconds), "/s"));
    measurements.addAll(baseline.measurements("write latency, baseline", null, null));
    measurements.addAll(duringJoin.measurements("write latency during the join", null, null));
    measurements.add(
        new Measurement(
            "write p99, during the join / baseline",
            duringJoin.millis(0.99) / baseline.millis(0.99),
            "x",
            SLOWER_MAX));
    return measurements;
  }

  private void awaitRows(NodeProcess joiner) throws InterruptedException {
    var count = new Statement("SELECT count(*) FROM machines", List.of());
    boolean caughtUp =
        Polling.until(
            () -> {
              joiner.requireRunning();
              var rowCount = new AtomicLong();
              try {
                joiner
                    .client()
                    .query(
                        count,
                        null,
                        new RowSink() {
                          @Override
                          public void columns(List<String> names) {}

                          @Override
                          public void row(List<@Nullable Object> values) {
                            rowCount.set(values.getFirst() instanceof Long number ? number : 0);
                          }
                        });
              } catch (ClientException _) {
                return false; // the node is restarting from a peer's snapshot
              }
              return rowCount.get() == rows;
            },
            POLL_INTERVAL,
            CONVERGENCE_TIMEOUT);
    if (!caughtUp) {
      throw joiner.failed("has not caught up after " + CONVERGENCE_TIMEOUT.toMinutes() + " min");
    }
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  private void fill(Fleet fleet, TransactionClient api) {
    for (int from = 0; from < rows; from += ROWS_PER_TRANSACTION) {
      int to = Math.min(rows, from + ROWS_PER_TRANSACTION);
      api.transact(
              fleet.apis().getFirst(),
              "[[\"WITH RECURSIVE n(i) AS (VALUES ("
                  + from
                  + ") UNION ALL SELECT i + 1 FROM n WHERE i + 1 < "
                  + to
                  + ") INSERT INTO"
                  + " machines SELECT i, 'machine ' || i, 'fra', i % 64 FROM n\"]]")
          .join();
    }
  }
}
