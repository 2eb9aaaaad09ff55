package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What bridges copy, and what they reject.
class BridgeTest extends BridgeFixture {
  @Test
  void copiesRowsBetweenRegionsAndWritesNothingWhileIdle() throws Exception {
    var eu = startRegion("eu", "eu", 2, BOTH);
    var us = startRegion("us", "us", 1, BOTH);
    String all = "SELECT region, app, n FROM everywhere";
    awaitRows(us.regional(), all, "eu|a1|0", "eu|a2|0", "us|a1|0");

    eu.regional()
        .execute("UPDATE apps SET n = 7", "DELETE FROM apps WHERE app = 'a2'", insert(3, 3));

    awaitRows(us.regional(), all, "eu|a1|7", "eu|a3|0", "us|a1|0");
    awaitRows(
        us.regional(), "SELECT region, status FROM bridge_regions", "eu|current", "us|current");
    var last = new AtomicReference<List<String>>();
    String versions = "SELECT crsql_db_version()";
    await()
        .during(Duration.ofSeconds(2))
        .until(
            () -> {
              List<String> now =
                  Stream.of(eu.regional(), eu.global(), us.regional(), us.global())
                      .map(node -> node.query(versions).getFirst())
                      .toList();
              return now.equals(last.getAndSet(now));
            });
  }

  @Test
  @Tag("long")
  void carriesTheCompleteDiscoveryExportOfItsOwnNode() throws Exception {
    var eu = regions.addGateway("eu", "", "");
    String own = eu.regional().agent().actor().toString();
    String export =
        "INSERT INTO discovery_exports (node, service, instances) VALUES ('%s', '%s', '%s')";
    eu.regional()
        .execute(export.formatted(own, "web", "[1]"), export.formatted("other", "db", "[2]"));
    String imported = "SELECT region, service, instances FROM discovery_remote_services";
    await().until(() -> status(eu).toString().contains("flowing"));
    await().during(Duration.ofSeconds(2)).until(() -> eu.global().query(imported).isEmpty());

    eu.regional().execute(export.formatted(own, "", ""));

    awaitRows(eu.regional(), imported, "eu|web|[1]");
  }

  @Test
  @Tag("long")
  void secondClusterWithTheSameNameWritesNothingEvenWhileTheFirstIsDown() throws Exception {
    var eu = startRegion("eu", "eu", 2, BOTH);
    awaitFlowing(eu);
    var twin = startRegion("twin", "EU", 5, BOTH);
    awaitProblem(twin, "bridge_failing", "of another cluster has the region name eu");

    eu.stop();

    String count = "SELECT count(*) FROM all_apps";
    await()
        .during(Duration.ofSeconds(5))
        .until(() -> twin.global().query(count).equals(List.of("2")));
    assertThat(twin.global().problems()).contains("another cluster");
  }

  @Test
  @Tag("long")
  void badSchemaChangeAtTheSourceLeavesTheTargetUnchanged() throws Exception {
    var eu = startRegion("eu", "eu", 20, BOTH);
    String count = "SELECT count(*), sum(healthy) FROM all_apps";
    awaitRows(eu.global(), count, "20|20");

    eu.regional().execute("ALTER TABLE apps DROP COLUMN healthy");
    awaitProblem(eu, "bridge_failing", "no such column: healthy");
    awaitRows(eu.regional(), "SELECT status FROM bridge_regions", "held");
    eu.regional().execute("DROP TABLE apps", APPS);
    awaitProblem(eu, "bridge_paused", "20 of 20 rows would be deleted");
    assertThat(eu.global().query(count)).containsExactly("20|20");

    eu.regional().execute(insert(1, 20));
    awaitFlowing(eu);
    assertThat(eu.global().problems()).isEmpty();
  }

  @Test
  @Tag("long")
  void copiesEveryTypeAndSkipsOnlyTheRowsWithoutAUsableKey() throws Exception {
    String bridge =
        """
        discovery = false
        [bridge.queries.odd]
        direction = "up"
        query = 'SELECT k AS "a%s`b", v, v AS t, v AS r FROM odd'
        table = "odd copy"
        """;
    var eu = startRegion("eu", "eu", 0, bridge);
    eu.regional()
        .execute(
            "CREATE TABLE odd (id INTEGER PRIMARY KEY, k, v)",
            "INSERT INTO odd (k, v) VALUES ('null', NULL), ('blob', x'00ff'), ('int', 1), ('real',"
                + " 2.5), ('same', 'x'), ('same', 'x'), ('twice', 1), ('twice', 2), (NULL, 1),"
                + " ('large', zeroblob(20000))");
    awaitProblem(eu, "odd copy must exist");
    eu.global()
        .execute(
            "CREATE TABLE [odd copy] (region, [a%s`b], v, t TEXT, r REAL, PRIMARY KEY (region,"
                + " [a%s`b]))");

    String copy = "SELECT [a%s`b], quote(v), quote(t), quote(r) FROM [odd copy]";
    awaitRows(
        eu.global(),
        copy,
        "null|NULL|NULL|NULL",
        "blob|X'00FF'|X'00FF'|X'00FF'",
        "int|1|'1'|1.0",
        "real|2.5|'2.5'|2.5",
        "same|'x'|'x'|'x'");
    awaitProblem(eu, "bridge_failing", "the key ");
    eu.regional().execute("DELETE FROM odd WHERE k IS NULL OR k = 'large'");
    awaitProblem(eu, "bridge_failing", "has several different rows");
    eu.regional().execute("DELETE FROM odd WHERE k = 'twice' AND v = 2");
    awaitRows(eu.global(), "SELECT v FROM [odd copy] WHERE [a%s`b] = 'twice'", "1");
    await().until(() -> eu.global().problems().isEmpty());
  }

  @Test
  @Tag("long")
  void rejectsCycleThroughAnotherRegionAndSiblingWithAnotherQuery() throws Exception {
    String back =
        """
        [bridge.queries.%s]
        direction = "%s"
        query = "SELECT app, n FROM %s"
        table = "%s"
        """;
    var eu =
        startRegion(
            "eu",
            "eu",
            1,
            "discovery = false\n" + UP + back.formatted("in", "down", "back", "apps"));
    eu.global().execute("CREATE TABLE back" + COPY, "INSERT INTO back VALUES ('x', 'a1', 0, 1)");
    awaitFlowing(eu);

    var us =
        startRegion(
            "us",
            "us",
            0,
            "discovery = false\n" + DOWN + back.formatted("out", "up", "everywhere", "back"));
    var other =
        regions.addGateway("eu", "", "discovery = false\n" + UP.replace("app, n,", "app, 9 AS n,"));

    awaitProblem(us, "would close a cycle");
    awaitProblem(other, "fills all_apps from another query");
    assertThat(eu.global().query("SELECT n FROM all_apps")).containsExactly("0");
  }

  @Test
  @Tag("long")
  void gatewayWhoseRegionIsNotItsDatacenterPublishesNothing() throws Exception {
    var host =
        regions.addHost(
            "eu", "[discovery]\ndatacenter = \"eu\"\ndns_addr = []\nconsul_api_addr = []\n");
    awaitRows(host, "SELECT datacenter FROM discovery_nodes", "eu");

    var gateway = regions.addGateway(host, "europe", "");

    awaitProblem(gateway, "bridge.region is europe", "regional node is eu");
    assertThat(gateway.global().query("SELECT region FROM bridge_gateways")).isEmpty();
  }
}
