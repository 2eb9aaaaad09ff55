package dev.verdigris.bench.discovery;

import dev.verdigris.bench.harness.ProductSandbox;
import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/// Compares lookups in a large and a small catalog of Verdigris, and measures a node's memory.
///
/// The rows are written with SQL on one node and looked up on a second one, which thus receives them
/// as it would from a fleet. Lookups cycle through all services, so the large catalog also has the larger working set. HTTP is measured again with the same services in both, whose responses fit in the cache.
final class CatalogSize {
  private static final int SMALL = 1_000;
  private static final int LARGE = 100_000;
  private static final int INSTANCES_PER_SERVICE = 10;
  private static final int INSTANCES_PER_HOST = 100;
  private static final int HOSTS_PER_TRANSACTION = 10;
  private static final double SLOWDOWN_MAX = 1.5;
  private static final double MEBIBYTES_MAX = 400;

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

  private CatalogSize() {}

  static List<Row> measure(DiscoverySettings settings, ProductSandbox sandbox)
      throws IOException, InterruptedException {
    int hosts = Math.max(SMALL, settings.scaled(LARGE)) / INSTANCES_PER_HOST;
    Cluster small = Cluster.startVerdigris(sandbox, "small", 2);
    Cluster large = Cluster.startVerdigris(sandbox, "large", 2);
    List<Service> few = load(small, SMALL / INSTANCES_PER_HOST);
    List<Service> all = load(large, hosts);
    double afterLoad = large.agents().getLast().memoryMebibytes();
    var baseline = new Lookups(small.agents().getLast(), few);
    var ofFew = new Lookups(large.agents().getLast(), few);
    var ofAll = new Lookups(large.agents().getLast(), all);
    String size = String.format(Locale.ROOT, "%,d instances: ", hosts * INSTANCES_PER_HOST);
    Row.Target target = Row.Target.ratioAtLeast(1 / SLOWDOWN_MAX);
    var rows = new ArrayList<Row>();
    rows.addAll(
        Lookups.rows(
            Turns.afterWarmUp(settings, ofAll::dns, baseline::dns),
            size + "DNS, all services",
            target));
    rows.addAll(
        Lookups.rows(
            Turns.afterWarmUp(settings, ofAll::http, baseline::http),
            size + "HTTP, all services",
            target));
    rows.addAll(
        Lookups.rows(
            Turns.measure(settings, ofFew::http, baseline::http),
            size + "HTTP, 100 services",
            target));
    rows.add(
        new Row(
            size + "resident memory, MiB",
            List.of(large.agents().getLast().memoryMebibytes()),
            List.of(small.agents().getLast().memoryMebibytes()),
            Row.Target.valueAtMost(MEBIBYTES_MAX)));
    rows.add(new Row("  directly after receiving them, MiB", List.of(afterLoad), List.of(), null));
    return rows;
  }

  private static List<Service> load(Cluster cluster, int hosts) throws InterruptedException {
    int instances = hosts * INSTANCES_PER_HOST;
    int batch = HOSTS_PER_TRANSACTION * INSTANCES_PER_HOST;
    var writer =
        new VerdigrisClient(
            URI.create("http://127.0.0.1:" + cluster.agents().getFirst().own()), null);
    Agent reader = cluster.agents().getLast();
    List<Service> services =
        IntStream.range(0, instances / INSTANCES_PER_SERVICE)
            .mapToObj(
                i -> new Service("app-" + i, i * INSTANCES_PER_SERVICE, INSTANCES_PER_SERVICE))
            .toList();
    for (int first = 0; first < instances; first += batch) {
      int end = Math.min(instances, first + batch);
      var statements = new ArrayList<Statement>();
      for (String insert : INSERTS) {
        statements.add(Statement.of(INSTANCES + insert, first, end, services.size()));
      }
      writer.transact(statements, null);
    }
    reader.await(
        "receive " + instances + " instances",
        () -> reader.metric("verdigris_discovery_instances") == instances);
    reader.awaitListed(services.getLast());
    return services;
  }
}
