package dev.verdigris.bench.cluster;

import dev.verdigris.bench.scenario.Figure;
import dev.verdigris.bench.scenario.Scenario;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// How long many nodes take to agree on a burst of transactions that come to all of them at once.
///
/// @param inputs transactions, in turn to all nodes
/// @param goalSeconds until all agree
record Burst(int nodes, int inputs, double goalSeconds, WireSettings wire) implements Scenario {
  private static final int STATEMENTS = 4;

  /// Transactions under way: what a busy but sane client keeps open.
  private static final int UNDER_WAY_MAX = 64;

  private static final Duration AGREE_TIMEOUT = Duration.ofMinutes(5);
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
        + inputs
        + " transactions of "
        + STATEMENTS
        + " statements, as fast as they are answered, "
        + UNDER_WAY_MAX
        + " at a time; then as many again, on nodes that are warm";
  }

  @Override
  public List<Figure> run(Consumer<String> progress) throws IOException, InterruptedException {
    try (var fleet = new Fleet(nodes, SCHEMA, wire);
        Api api = fleet.api()) {
      progress.accept(name() + ": starting " + nodes + " nodes");
      fleet.start(nodes);
      List<Figure> figures =
          burst(fleet, api, 0, "on nodes that have just started: ", null, progress);
      figures.addAll(burst(fleet, api, inputs, "", goalSeconds, progress));
      return figures;
    }
  }

  /// @param first the number of the first transaction
  /// @param when put before the names of the figures
  private List<Figure> burst(
      Fleet fleet,
      Api api,
      int first,
      String when,
      @Nullable Double goal,
      Consumer<String> progress)
      throws InterruptedException {
    progress.accept(name() + ": sending " + inputs + " transactions");
    long duplicatesBefore = fleet.duplicates();
    CpuTime before = CpuTime.by(fleet);
    long begin = System.nanoTime();
    send(fleet, api, first);
    double answered = (System.nanoTime() - begin) / 1e9;
    progress.accept(name() + ": all answered, waiting until all nodes hold them");
    fleet.awaitAgreement(fleet.nodes(), AGREE_TIMEOUT);
    double agreed = (System.nanoTime() - begin) / 1e9;
    CpuTime after = CpuTime.by(fleet);
    long digests = fleet.nodes().stream().map(node -> node.digest()).distinct().count();
    if (digests != 1) {
      throw new IllegalStateException("the nodes agree on versions, not on rows");
    }
    var figures = new ArrayList<Figure>();
    figures.add(Figure.of(when + "all answered after", answered, "s"));
    figures.add(new Figure(when + "all nodes hold the same after", agreed, "s", goal));
    if (goal != null) {
      figures.add(
          Figure.of(
              "copies beyond the first, per transaction and receiver",
              (double) (fleet.duplicates() - duplicatesBefore) / inputs / (nodes - 1),
              ""));
      figures.addAll(after.since(before, inputs));
    }
    return figures;
  }

  private void send(Fleet fleet, Api api, int first) throws InterruptedException {
    var free = new Semaphore(UNDER_WAY_MAX);
    var answers = new ArrayList<CompletableFuture<Void>>();
    for (int i = 0; i < inputs; i++) {
      if (!free.tryAcquire(Api.PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
        throw new IllegalStateException("no node answers");
      }
      answers.add(
          api.transact(fleet.apis().get(i % nodes), statements(first + i))
              .whenComplete((_, _) -> free.release()));
    }
    Api.await(answers);
  }

  /// An app, two services, and a change to an app that another node made.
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
