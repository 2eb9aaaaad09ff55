package dev.verdigris.bench.discovery;

import dev.verdigris.bench.harness.Agent;
import dev.verdigris.bench.harness.Cluster;
import dev.verdigris.bench.harness.HttpConnection;
import dev.verdigris.bench.harness.Row;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Measures what blocking queries on unchanged services cost a Verdigris node that processes status
/// changes of another service.
final class IdleWatchers {
  private static final int WATCHERS = 10_000;
  private static final int WATCHED_SERVICES = 100;
  private static final String WAKE_UPS = "verdigris_consul_api_wakeups_total";
  private static final Service WRITTEN = new Service("written", 0, Lookups.CONCURRENCY);

  /// @param wakeUps the notifications that the node counted, plus the queries that returned
  private record Sample(double perSecond, double cpuMicros, double wakeUps) {}

  private final Agent agent;
  private final List<byte[]> watchRequests = new ArrayList<>();

  private IdleWatchers(Agent agent) {
    this.agent = agent;
  }

  static List<Row> measure(DiscoverySettings settings, Cluster verdigris)
      throws IOException, InterruptedException {
    var bench = new IdleWatchers(verdigris.agents().getFirst());
    bench.register(settings.scaled(WATCHED_SERVICES));
    int watchers = settings.scaled(WATCHERS);
    Turns<Sample> turns =
        Turns.afterWarmUp(
            settings, window -> bench.run(window, watchers), window -> bench.run(window, 0));
    String name = String.format(Locale.ROOT, "Writes per second, %,d watchers", watchers);
    double wakeUps = turns.subject().stream().mapToDouble(Sample::wakeUps).sum();
    return List.of(
        turns.row(name, Sample::perSecond, Row.Target.ratioAtLeast(0.9)),
        turns.row("  server CPU each, us", Sample::cpuMicros, null),
        new Row(
            "  wake-ups in all rounds", List.of(wakeUps), List.of(), Row.Target.valueAtMost(0)));
  }

  private void register(int watchedServices) throws IOException, InterruptedException {
    for (int i = 0; i < WRITTEN.instances(); i++) {
      agent.register(WRITTEN.definition(i));
    }
    try (var connection = new HttpConnection(agent.http())) {
      for (int i = 0; i < watchedServices; i++) {
        var service = new Service("watched-" + i, i, 1);
        agent.register(service.definition(0));
        service.awaitListedBy(agent);
        connection.call("GET", service.healthPath(), "");
        String path = service.healthPath() + "&wait=10m&index=" + connection.index();
        watchRequests.add(HttpConnection.request("GET", path, ""));
      }
    }
  }

  private Sample run(Duration duration, int count) throws IOException, InterruptedException {
    try (var watchers = new Connections(agent.http(), 0)) {
      for (int i = 0; i < count; i++) {
        watchers.open().send(watchRequests.get(i % watchRequests.size()));
      }
      agent.await(
          "report " + count + " watchers",
          () -> agent.metric("verdigris_consul_api_watchers") == count);
      double before = agent.metric(WAKE_UPS);
      double cpu = agent.cpuSeconds();
      ClosedLoop loop = WRITTEN.flipChecks(agent, WRITTEN.instances(), duration);
      double cpuMicros = (agent.cpuSeconds() - cpu) * 1e6 / loop.requests();
      double wakeUps = agent.metric(WAKE_UPS) - before;
      for (int i = 0; i < count; i++) {
        wakeUps += watchers.get(i).hasResponse() ? 1 : 0;
      }
      return new Sample(loop.perSecond(), cpuMicros, wakeUps);
    }
  }
}
