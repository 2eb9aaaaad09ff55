package dev.verdigris.bench.discovery;

import dev.verdigris.admin.AdminRequest;
import dev.verdigris.admin.JsonFields;
import dev.verdigris.bench.harness.Agent;
import dev.verdigris.bench.harness.Cluster;
import dev.verdigris.bench.harness.HttpConnection;
import dev.verdigris.bench.harness.ProductSandbox;
import dev.verdigris.bench.harness.Row;
import dev.verdigris.client.AdminClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Compares two nodes that receive the same status changes in a large catalog, of which one keeps a
/// service history. The registrations of the catalog have filled that history before.
record HistoryCost(DiscoverySettings settings, ProductSandbox sandbox) {
  private static final String NAME = "history";
  private static final Duration CHANGE_INTERVAL = Duration.ofMillis(50);
  private static final Duration ROUND = Duration.ofSeconds(60);

  /// A node that fell further behind would restart from a snapshot, and so differ from the other.
  private static final int LOAD_STEP = 5_000;

  /// Idle connections release their page caches in this time.
  private static final Duration REST = Duration.ofSeconds(45);

  private static final Service CHANGING = new Service("changing", 0, 1_000);

  List<Row> measure() throws IOException, InterruptedException {
    Cluster cluster = Products.startVerdigris(sandbox, NAME, 3, 1);
    try {
      Files.writeString(
          sandbox.directory().resolve(NAME + 2, "config.toml"),
          "keep_history_for = 0\n",
          StandardOpenOption.APPEND);
      new Cluster(cluster.agents().subList(1, 3)).start();
      cluster.awaitHealthy();
      int instances = Math.max(1, settings.scaled(settings.instances()) / 1_000) * 1_000;
      var subject = new Cluster(cluster.agents().subList(1, 2));
      var baseline = new Cluster(cluster.agents().subList(2, 3));
      for (int from = 0; from < instances; from += LOAD_STEP) {
        int to = Math.min(instances, from + LOAD_STEP);
        CatalogSize.load(cluster, instances, from, to);
        CatalogSize.awaitCatalog(subject, to);
        CatalogSize.awaitCatalog(baseline, to);
      }
      CatalogSize.registerAll(cluster, List.of(CHANGING));
      CatalogSize.awaitCatalog(subject, instances + CHANGING.instances());
      CatalogSize.awaitCatalog(baseline, instances + CHANGING.instances());
      Thread.sleep(settings.scaled(REST));
      return measure(cluster.agents().getFirst(), subject, baseline);
    } finally {
      cluster.kill();
    }
  }

  private List<Row> measure(Agent owner, Cluster subject, Cluster baseline)
      throws IOException, InterruptedException {
    var cpu = new Turns<Double>(new ArrayList<>(), new ArrayList<>());
    var addedMebibytes = new ArrayList<Double>();
    change(owner, 0); // warms up
    for (int round = 1; round <= settings.rounds(); round++) {
      double subjectBefore = subject.cpuSeconds();
      double baselineBefore = baseline.cpuSeconds();
      change(owner, round);
      cpu.subject().add(subject.cpuSeconds() - subjectBefore);
      cpu.baseline().add(baseline.cpuSeconds() - baselineBefore);
      addedMebibytes.add(
          subject.agents().getFirst().memoryMebibytes()
              - baseline.agents().getFirst().memoryMebibytes());
    }
    return List.of(
        cpu.row("20 changes/s: CPU per round, s", each -> each, Row.Target.ratioAtMost(1.05)),
        new Row("  additional memory, MiB", addedMebibytes, List.of(), Row.Target.valueAtMost(8)),
        new Row(
            "  history of the changing service, ms",
            List.of(readMillis()),
            List.of(),
            Row.Target.valueAtMost(1_000)));
  }

  /// Lets the instances fail in turn, and then recover in turn.
  private void change(Agent owner, int round) throws IOException, InterruptedException {
    int count = (int) settings.scaled(ROUND).dividedBy(CHANGE_INTERVAL);
    long due = System.nanoTime();
    try (var connection = new HttpConnection(owner.http())) {
      for (int i = round * count; i < (round + 1) * count; i++) {
        connection.send(
            CHANGING.statusRequest(i % CHANGING.instances(), i / CHANGING.instances() % 2 == 1));
        connection.receive();
        due += CHANGE_INTERVAL.toNanos();
        Thread.sleep(Duration.ofNanos(due - System.nanoTime()));
      }
    }
  }

  /// Reads all pages of the service.
  private double readMillis() throws IOException {
    long start = System.nanoTime();
    try (AdminClient admin =
        AdminClient.connect(sandbox.directory().resolve(NAME + 1, "admin.sock"))) {
      long cursor = 0;
      do {
        Map<String, Object> query = Map.of("service", CHANGING.name(), "cursor", cursor);
        AdminRequest request = () -> Map.of("Service", Map.of("History", query));
        Object page = request.send(admin).getFirst();
        if (JsonFields.objects(JsonFields.at(page, "entries")).isEmpty()) {
          throw new IOException("the history has no entry of the service " + CHANGING.name());
        }
        cursor = JsonFields.number(page, "next");
      } while (cursor != 0);
    }
    return (System.nanoTime() - start) / 1e6;
  }
}
