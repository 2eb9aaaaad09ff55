package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.node.status.ProblemCode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What the bridges of several nodes copy and reject. The module `server/bridge` tests one gateway.
class BridgeTest extends BridgeFixture {
  @Test
  @Tag("long")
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
        .until(() -> {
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
  void siblingReplacesAnOutdatedExportAndTheRegionIsStaleWithoutOne() throws Exception {
    var one = regions.addGateway("eu", "", "");
    export(one, "[1]");
    awaitFlowing(one);
    var two = regions.addGateway("eu", "", "");
    export(two, "[2]");
    var us = regions.addGateway("us", "", "");
    export(us, "[3]");
    String eu =
        "SELECT instances, status FROM discovery_remote_services JOIN bridge_regions USING"
            + " (region) WHERE region = 'eu'";
    awaitRows(us.regional(), eu, "[1]|current");

    one.regional().agent().node().problems().raise(ProblemCode.BRIDGE_FAILING, "outdated");
    awaitRows(us.regional(), eu, "[2]|current");
    two.regional().agent().node().problems().raise(ProblemCode.BRIDGE_FAILING, "outdated");
    awaitRows(us.regional(), eu, "[2]|stale");
    awaitRows(two.regional(), "SELECT status FROM bridge_regions WHERE region = 'us'", "current");

    one.regional().agent().node().problems().clear(ProblemCode.BRIDGE_FAILING);
    awaitRows(us.regional(), eu, "[1]|current");
  }

  @Test
  @Tag("long")
  void regionIsSilentInBothDirectionsWhileItsOnlyGatewayCannotWrite() throws Exception {
    var eu = regions.addGateway("eu", "", "");
    var us = regions.addGateway("us", "", "");
    export(eu, "[1]");
    export(us, "[2]");
    String status = "SELECT status FROM bridge_regions WHERE region = ";
    awaitRows(us.regional(), status + "'eu'", "current");
    awaitRows(eu.regional(), status + "'us'", "current");

    eu.global().agent().node().problems().raise(ProblemCode.DISK_FAILING, "full");
    awaitRows(us.regional(), status + "'eu'", "unreachable");
    awaitRows(eu.regional(), status + "'us'", "unknown");

    eu.global().agent().node().problems().clear(ProblemCode.DISK_FAILING);
    awaitRows(us.regional(), status + "'eu'", "current");
    awaitRows(eu.regional(), status + "'us'", "current");
  }

  @Test
  @Tag("long")
  void regionHasItsNewNameOnceItsLastGatewayHas() throws Exception {
    var one = regions.addGateway("eu", "", "");
    var two = regions.addGateway("eu", "", "");
    export(one, "[1]");
    export(two, "[1]");
    awaitFlowing(one, two);
    String services = "SELECT region, service FROM discovery_remote_services";
    awaitRows(one.regional(), services, "eu|web");

    one.global().rename("europe");
    awaitProblem(one, "of this cluster has the region name eu");
    two.global().rename("europe");

    awaitFlowing(one, two);
    awaitRows(one.regional(), services, "europe|web");
    awaitRows(one.regional(), "SELECT region, status FROM bridge_regions", "europe|current");
  }

  /// Writes a complete export of one service, in place of service discovery.
  private static void export(Regions.Gateway gateway, String instances) {
    String sql =
        "INSERT INTO discovery_exports (node, service, instances)"
            + " VALUES ('%1$s', 'web', '%2$s'), ('%1$s', '', '')";
    gateway.regional().execute(sql.formatted(gateway.regional().agent().actor(), instances));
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

    awaitProblem(other, "fills all_apps from another query");
    await()
        .during(Duration.ofSeconds(4)) // A failing bridge retries every second.
        .until(() -> us.global().problems().contains("would close a cycle"));
    awaitFlowing(eu);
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
