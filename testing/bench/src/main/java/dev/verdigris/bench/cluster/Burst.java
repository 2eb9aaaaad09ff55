package dev.verdigris.bench.cluster;

import dev.verdigris.bench.harness.Measurement;
import dev.verdigris.bench.harness.Scenario;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Measures how long a large cluster takes to converge after a burst of transactions on all nodes.
///
/// @param transactionCount the number of transactions, distributed round-robin
/// @param goalSeconds the target time to convergence
record Burst(int nodes, int transactionCount, double goalSeconds, NetworkSettings network)
    implements Scenario {
  private static final int STATEMENTS = 4;

  /// The maximum number of transactions in flight, typical of a busy but well-behaved client.
  private static final int IN_FLIGHT_MAX = 64;

  private static final Duration CONVERGENCE_TIMEOUT = Duration.ofMinutes(5);
  private static final String SCHEMA =
      """
      CREATE TABLE apps (id INTEGER PRIMARY KEY NOT NULL, name TEXT, state TEXT);
      CREATE TABLE services (app INTEGER NOT NULL, port INTEGER NOT NULL, address TEXT,
          PRIMARY KEY (app, port));
      """;

  @Override
  public String name() {
    return "burst";
  }

  @Override
  public String description() {
    return nodes
        + " nodes, "
        + transactionCount
        + " transactions of "
        + STATEMENTS
        + " statements, as fast as they are acknowledged, "
        + IN_FLIGHT_MAX
        + " at a time; then the same again on warmed-up nodes";
  }

  @Override
  public List<Measurement> run(Consumer<String> progress) throws IOException, InterruptedException {
    try (var fleet = new Fleet(nodes, SCHEMA, network);
        TransactionClient api = fleet.api()) {
      progress.accept(name() + ": starting " + nodes + " nodes");
      fleet.start(nodes);
      List<Measurement> measurements = burst(fleet, api, 0, "cold nodes: ", null, progress);
      measurements.addAll(burst(fleet, api, transactionCount, "", goalSeconds, progress));
      return measurements;
    }
  }

  /// Sends one burst and measures it.
  ///
  /// @param first the number of the first transaction
  /// @param prefix the prefix for the metric names
  private List<Measurement> burst(
      Fleet fleet,
      TransactionClient api,
      int first,
      String prefix,
      @Nullable Double goal,
      Consumer<String> progress)
      throws InterruptedException {
    progress.accept(name() + ": sending " + transactionCount + " transactions");
    long duplicatesBefore = fleet.duplicates();
    CpuTime before = CpuTime.by(fleet);
    long begin = System.nanoTime();
    send(fleet, api, first);
    double acknowledged = (System.nanoTime() - begin) / 1e9;
    progress.accept(name() + ": all acknowledged, waiting for convergence");
    fleet.awaitConvergence(fleet.nodes(), CONVERGENCE_TIMEOUT);
    double converged = (System.nanoTime() - begin) / 1e9;
    CpuTime after = CpuTime.by(fleet);
    long digests = fleet.nodes().stream().map(node -> node.digest()).distinct().count();
    if (digests != 1) {
      throw new IllegalStateException("the nodes have the same versions but different rows");
    }
    var measurements = new ArrayList<Measurement>();
    measurements.add(Measurement.of(prefix + "time to acknowledge all", acknowledged, "s"));
    measurements.add(new Measurement(prefix + "time to converge", converged, "s", goal));
    if (goal != null) {
      measurements.add(
          Measurement.of(
              "duplicates per transaction and receiver",
              (double) (fleet.duplicates() - duplicatesBefore) / transactionCount / (nodes - 1),
              ""));
      measurements.addAll(after.since(before, transactionCount));
    }
    return measurements;
  }

  private void send(Fleet fleet, TransactionClient api, int first) throws InterruptedException {
    var free = new Semaphore(IN_FLIGHT_MAX);
    var responses = new ArrayList<CompletableFuture<Void>>();
    for (int i = 0; i < transactionCount; i++) {
      if (!free.tryAcquire(TransactionClient.RESPONSE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        throw new IllegalStateException("timed out waiting for a response from any node");
      }
      responses.add(
          api.transact(fleet.apis().get(i % nodes), statements(first + i))
              .whenComplete((_, _) -> free.release()));
    }
    TransactionClient.await(responses);
  }

  /// Returns a transaction that inserts an app and two services and updates an app created by
  /// another node.
  private static String statements(int input) {
    return "[[\"INSERT INTO apps VALUES (?, ?, 'starting')\", ["
        + input
        + ", \"app "
        + input
        + "\"]], [\"INSERT INTO services VALUES (?, 80, 'fdaa::1')\", ["
        + input
        + "]], "
        + "[\"INSERT INTO services VALUES (?, 443, 'fdaa::1')\", ["
        + input
        + "]], "
        + "[\"UPDATE apps SET state = 'started' WHERE id = ?\", ["
        + input / 2
        + "]]]";
  }
}
