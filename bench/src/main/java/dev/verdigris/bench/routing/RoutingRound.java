package dev.verdigris.bench.routing;

import dev.verdigris.bench.harness.Rounds;
import dev.verdigris.client.Statement;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/// Takes one node through all steps. Not thread-safe.
final class RoutingRound {
  /// The pause before the first step and after each. Work that a step leaves for later falls into it,
  /// and counts as that step's CPU time.
  private static final Duration REST = Duration.ofSeconds(1);

  /// The number of machines that stop and start again, one at a time.
  private static final int CHANGED_MACHINES = 8;

  private static final Duration CHANGE_INTERVAL = Duration.ofMillis(50);

  @FunctionalInterface
  private interface Step {
    void run() throws IOException, InterruptedException;
  }

  private final ProxyNode node;
  private final Fleet fleet;
  private final List<RouteCounter> subscriptions = new ArrayList<>();
  private final Map<String, Double> figures = new LinkedHashMap<>();

  RoutingRound(ProxyNode node, Fleet fleet) {
    this.node = node;
    this.fleet = fleet;
  }

  /// Returns the figures by their names.
  Map<String, Double> run() throws IOException, InterruptedException {
    try {
      Thread.sleep(REST);
      measure("first rows", () -> subscribe(node.routes()).awaitRows(fleet.machines()));
      RouteCounter all = subscriptions.getFirst();
      changeMachines("one machine changes", _ -> all, fleet.machines());
      changeHosts(
          "a third of the hosts fail", node::failHosts, fleet.machines() - fleet.failingMachines());
      changeHosts("the hosts return", node::restoreHosts, fleet.machines());
      measure("opening " + Fleet.WATCHED_APPS + " live queries", this::watchApps);
      changeMachines(
          "one machine changes, all queries open",
          app -> subscriptions.get(1 + app),
          Fleet.MACHINES_PER_APP);
      figures.put("resident memory, all queries open, MiB", node.agent().memoryMebibytes());
      figures.put("peak resident memory, MiB", node.agent().peakMebibytes());
      figures.putAll(node.sideEffects());
      return figures;
    } finally {
      for (RouteCounter subscription : subscriptions) {
        subscription.close();
      }
    }
  }

  private RouteCounter subscribe(String query) throws IOException {
    subscriptions.add(new RouteCounter(node, query));
    return subscriptions.getLast();
  }

  private void measure(String name, Step step) throws IOException, InterruptedException {
    double cpuBefore = node.agent().cpuSeconds();
    long start = System.nanoTime();
    step.run();
    figures.put(name + ", s", (System.nanoTime() - start) / 1e9);
    Thread.sleep(REST);
    figures.put(name + ", CPU s", node.agent().cpuSeconds() - cpuBefore);
  }

  private void changeHosts(String name, Step change, int routes)
      throws IOException, InterruptedException {
    measure(
        name,
        () -> {
          change.run();
          subscriptions.getFirst().awaitRows(routes);
        });
  }

  private void watchApps() throws IOException, InterruptedException {
    for (int app = 0; app < Fleet.WATCHED_APPS; app++) {
      subscribe(node.routes() + " AND m.app = 'app-" + app + "'");
    }
    for (RouteCounter app : subscriptions.subList(1, subscriptions.size())) {
      app.awaitRows(Fleet.MACHINES_PER_APP);
    }
  }

  /// @param byApp returns a subscription that includes the machines of an app
  /// @param rows the size of its result
  private void changeMachines(String name, IntFunction<RouteCounter> byApp, int rows)
      throws IOException, InterruptedException {
    var millis = new ArrayList<Double>();
    for (int i = 0; i < CHANGED_MACHINES; i++) {
      int app = i * Fleet.WATCHED_APPS / CHANGED_MACHINES;
      millis.add(changeMachine(app, "stopped", byApp.apply(app), rows - 1));
      millis.add(changeMachine(app, "started", byApp.apply(app), rows));
    }
    figures.put(name + ", ms", Rounds.median(millis));
  }

  private double changeMachine(int app, String state, RouteCounter subscription, int rows)
      throws IOException, InterruptedException {
    Thread.sleep(CHANGE_INTERVAL);
    Statement update =
        Statement.of(
            "UPDATE machines SET state = ? WHERE id = ?",
            state,
            "m" + app * Fleet.MACHINES_PER_APP);
    long start = System.nanoTime();
    node.client().transact(List.of(update), null);
    subscription.awaitRows(rows);
    return (System.nanoTime() - start) / 1e6;
  }
}
