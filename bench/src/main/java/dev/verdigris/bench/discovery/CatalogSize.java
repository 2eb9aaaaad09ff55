package dev.verdigris.bench.discovery;

import dev.verdigris.bench.harness.Agent;
import dev.verdigris.bench.harness.Cluster;
import dev.verdigris.bench.harness.HttpConnection;
import dev.verdigris.bench.harness.ProductSandbox;
import dev.verdigris.bench.harness.Row;
import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/// Measures how the lookups, status changes and memory of Verdigris depend on the catalog's size.
///
/// Except in [#register] and [#statusChanges], the rows are written with SQL on one node, and a second
/// node is measured, which thus receives them as it would from a fleet.
record CatalogSize(DiscoverySettings settings, ProductSandbox sandbox) {
  private static final int SMALL = 1_000;
  private static final int INSTANCES_PER_SERVICE = 10;
  private static final int INSTANCES_PER_HOST = 100;
  private static final int HOSTS_PER_TRANSACTION = 10;

  /// Memory counts as steady after this idle time. A node frees its page cache after 30 s.
  private static final Duration SETTLING = Duration.ofSeconds(60);

  /// Yields the instances from `?1` up to `?2`, host by host, for `?3` services. The IDs and
  /// addresses are those of [Service].
  private static final String INSTANCES =
      """
      WITH RECURSIVE n(i) AS (VALUES (?1) UNION ALL SELECT i + 1 FROM n WHERE i + 1 < ?2),
      numbered AS (SELECT i / 100 AS host, i % ?3 AS app, i % ?3 * 10 + i / ?3 AS k FROM n),
      instances AS (
        SELECT host, 'app-' || app AS service, printf('instance-app-%d-%d', app, k % 10) AS id,
          printf('127.%d.%d.%d', 1 + (k >> 16), (k >> 8) & 255, k & 255) AS address
        FROM numbered)
      """;

  private static final List<String> INSERTS =
      List.of(
          """
          INSERT INTO discovery_nodes (name, id, address, datacenter)
          SELECT DISTINCT 'host-' || host, printf('00000000-0000-0000-0000-%012d', host),
            '127.0.0.1', 'dc1'
          FROM instances
          """,
          """
          INSERT INTO discovery_services (node, id, name, tags, address, port, meta)
          SELECT 'host-' || host, id, service, '["v1","primary"]', address, 8080,
            '{"version":"1.4.2"}'
          FROM instances
          """,
          """
          INSERT INTO discovery_checks (node, id, name, service_id, type, status, output)
          SELECT 'host-' || host, 'service:' || id, printf('Service %Q check', service), id, 'http',
            'passing', printf('HTTP GET http://%s:8080/health: 200 OK', address)
          FROM instances
          """);

  /// Lookups cycle through all services, so the large catalog also has the larger working set. HTTP is
  /// measured again with the same services in both, whose responses fit in the cache.
  List<Row> lookups() throws IOException, InterruptedException {
    Cluster small = Products.startVerdigris(sandbox, "small", 2);
    Cluster large = Products.startVerdigris(sandbox, "large", 2);
    load(small, SMALL);
    load(large, instances());
    awaitCatalog(small, SMALL);
    Agent reader = awaitCatalog(large, instances());
    var rows = new ArrayList<>(memory(reader, "received", 300));
    var baseline = new Lookups(small.agents().getLast(), services(SMALL));
    var ofFew = new Lookups(reader, services(SMALL));
    var ofAll =
        new Lookups(reader, services(Math.min(instances(), 65_536 * INSTANCES_PER_SERVICE)));
    Row.Target target = Row.Target.ratioAtLeast(0.7);
    rows.addAll(
        Lookups.rows(
            Turns.afterWarmUp(settings, ofAll::dns, baseline::dns),
            name("DNS, all services"),
            target));
    rows.addAll(
        Lookups.rows(
            Turns.afterWarmUp(settings, ofAll::http, baseline::http),
            name("HTTP, all services"),
            target));
    rows.addAll(
        Lookups.rows(
            Turns.measure(settings, ofFew::http, baseline::http),
            name("HTTP, 100 services"),
            target));
    rows.add(
        new Row(
            name("after lookups, MiB"),
            List.of(reader.memoryMebibytes()),
            List.of(small.agents().getLast().memoryMebibytes()),
            null));
    small.kill();
    large.kill();
    return rows;
  }

  /// Registers each instance, with a TTL check, in a request of its own.
  List<Row> register() throws IOException, InterruptedException {
    Cluster cluster = Products.startVerdigris(sandbox, "owner", 1);
    registerAll(cluster, services(instances()));
    List<Row> rows = memory(awaitCatalog(cluster, instances()), "registered", 260);
    cluster.kill();
    return rows;
  }

  /// Measures a new node that joins a node with the catalog.
  List<Row> join() throws IOException, InterruptedException {
    List<Double> tenth = join(instances() / SMALL * INSTANCES_PER_HOST);
    List<Double> all = join(instances());
    List<String> names = List.of(name("join, s"), "  steady, MiB", "  peak, MiB");
    Row.Target target = Row.Target.ratioAtMost(10);
    return IntStream.range(0, names.size())
        .mapToObj(i -> new Row(names.get(i), List.of(all.get(i)), List.of(tenth.get(i)), target))
        .toList();
  }

  private List<Double> join(int instances) throws IOException, InterruptedException {
    Cluster cluster = Products.startVerdigris(sandbox, "join" + instances + "-", 2, 1);
    load(cluster, instances);
    long start = System.nanoTime();
    cluster.agents().getLast().process().start();
    Agent joined = awaitCatalog(cluster, instances);
    double seconds = (System.nanoTime() - start) / 1e9;
    Thread.sleep(settings.scaled(SETTLING));
    List<Double> values = List.of(seconds, joined.memoryMebibytes(), joined.peakMebibytes());
    cluster.kill();
    return values;
  }

  /// Flips the checks of five instances of a large service, and of a service that has only five.
  List<Row> statusChanges() throws IOException, InterruptedException {
    Cluster cluster = Products.startVerdigris(sandbox, "flipping", 2);
    var large = new Service("large", 0, settings.scaled(5_000));
    var small = new Service("small", 0, 5);
    registerAll(cluster, List.of(large, small));
    awaitCatalog(cluster, large.instances() + small.instances());
    Turns<Lookups.Sample> turns =
        Turns.afterWarmUp(
            settings,
            window -> flip(cluster, large, small.instances(), window),
            window -> flip(cluster, small, small.instances(), window));
    cluster.kill();
    String name = String.format(Locale.ROOT, "Status changes, service of %,d", large.instances());
    return Lookups.rows(turns, name, Row.Target.ratioAtLeast(0.5));
  }

  private static Lookups.Sample flip(Cluster cluster, Service service, int slots, Duration window)
      throws IOException {
    double cpu = cluster.cpuSeconds();
    ClosedLoop loop = service.flipChecks(cluster.agents().getFirst(), slots, window);
    return new Lookups.Sample(
        loop.perSecond(), (cluster.cpuSeconds() - cpu) * 1e6 / loop.requests());
  }

  static void registerAll(Cluster cluster, List<Service> services) throws IOException {
    int slots = Lookups.CONCURRENCY;
    List<String> bodies =
        services.stream()
            .flatMap(each -> IntStream.range(0, each.instances()).mapToObj(each::definition))
            .toList();
    try (var connections = new Connections(cluster.agents().getFirst().http(), slots)) {
      for (int i = 0; i < bodies.size() + slots; i++) {
        if (i >= slots) {
          connections.get(i % slots).receive();
        }
        if (i < bodies.size()) {
          connections
              .get(i % slots)
              .send(HttpConnection.request("PUT", "/v1/agent/service/register", bodies.get(i)));
        }
      }
    }
  }

  private List<Row> memory(Agent agent, String how, double peakMax)
      throws IOException, InterruptedException {
    Thread.sleep(settings.scaled(SETTLING));
    return List.of(
        new Row(
            name(how + ", steady, MiB"),
            List.of(agent.memoryMebibytes()),
            List.of(),
            Row.Target.valueAtMost(200)),
        new Row(
            "  peak, MiB",
            List.of(agent.peakMebibytes()),
            List.of(),
            Row.Target.valueAtMost(peakMax)));
  }

  private int instances() {
    return Math.max(1, settings.scaled(settings.instances()) / SMALL) * SMALL;
  }

  private String name(String figure) {
    return String.format(Locale.ROOT, "%,d instances: %s", instances(), figure);
  }

  static List<Service> services(int instances) {
    return IntStream.range(0, instances / INSTANCES_PER_SERVICE)
        .mapToObj(i -> new Service("app-" + i, i * INSTANCES_PER_SERVICE, INSTANCES_PER_SERVICE))
        .toList();
  }

  static void load(Cluster cluster, int instances) {
    load(cluster, instances, 0, instances);
  }

  /// Writes the part of a catalog from one instance up to, but without, another.
  static void load(Cluster cluster, int instances, int from, int to) {
    int batch = HOSTS_PER_TRANSACTION * INSTANCES_PER_HOST;
    var writer =
        new VerdigrisClient(
            URI.create("http://127.0.0.1:" + cluster.agents().getFirst().own()), null);
    for (int first = from; first < to; first += batch) {
      int end = Math.min(to, first + batch);
      var statements = new ArrayList<Statement>();
      for (String insert : INSERTS) {
        statements.add(
            Statement.of(INSTANCES + insert, first, end, instances / INSTANCES_PER_SERVICE));
      }
      writer.transact(statements, null);
    }
  }

  /// Returns the last agent, once it serves this many instances.
  static Agent awaitCatalog(Cluster cluster, int instances) throws InterruptedException {
    Agent reader = cluster.agents().getLast();
    reader.await(
        "receive " + instances + " instances",
        () ->
            reader.metric("verdigris_discovery_instances") == instances
                && reader.metric("verdigris_discovery_ready") == 1);
    return reader;
  }
}
