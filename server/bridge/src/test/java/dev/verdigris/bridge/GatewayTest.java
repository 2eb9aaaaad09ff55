package dev.verdigris.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.verdigris.bridge.BridgeConfig.Query;
import dev.verdigris.node.status.ProblemCode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What one gateway copies, and how it reacts to its nodes' problems and to an operator.
@Tag("long")
class GatewayTest extends GatewayFixture {
  private static final String STATUS = "SELECT status FROM bridge_regions";

  @Test
  void exportFailsWhileTheRegionalNodeCannotKeepItCurrent() {
    String sql = "SELECT service, instances FROM discovery_exports WHERE node = ?";
    String table = "discovery_remote_services";
    start(0, new Query(BridgeConfig.EXPORT, true, sql, table, List.of(), UP.limits()), DOWN);
    awaitRows(regional, STATUS, "stale");
    regional.execute(
        "INSERT INTO discovery_exports (node, service) VALUES (lower(hex(crsql_site_id())), '')");
    awaitRows(regional, STATUS, "current");

    for (ProblemCode code : List.of(ProblemCode.BRIDGE_FAILING, ProblemCode.DISK_FAILING)) {
      regional.context.problems().raise(code, "because of " + code);
      awaitProblem("the bridge discovery-export fails", "because of " + code);
      awaitRows(regional, STATUS, "stale");
      assertThat(global.describeProblems()).doesNotContain("the bridge down");
      regional.context.problems().clear(code);
    }
  }

  @Test
  void gatewayWaitsWhileItsRegionalNodeHasNotCaughtUp() {
    regional.context.problems().raise(ProblemCode.NOT_CAUGHT_UP, "starting");
    start(1, UP);
    awaitProblem("this gateway copies nothing", "has not caught up");
    assertThatThrownBy(() -> ask("release", "up")).hasMessageContaining("is not running here");

    regional.context.problems().clear(ProblemCode.NOT_CAUGHT_UP);
    awaitRows(global, "SELECT state FROM bridge_gateways", "active");
    gateway.stop();
    assertThat(global.query("SELECT state FROM bridge_gateways")).containsExactly("stopped");
  }

  @Test
  void regionsServicesAreDeletedWithItsLastGateway() throws IOException {
    start(0);
    global.execute(
        "INSERT INTO bridge_gateways (id, name, region) VALUES (1, 'a', 'us'), (2, 'b', 'us')",
        "INSERT INTO discovery_remote_services (region, service) VALUES ('us', 'web')");
    String services = "SELECT service FROM discovery_remote_services";

    assertThat(gateway.removeNode("unknown")).isEmpty();
    assertThat(gateway.removeNode("A")).isPresent();
    assertThat(global.query(services)).containsExactly("web");
    awaitRows(regional, "SELECT region FROM bridge_regions", "eu", "us");

    assertThat(gateway.removeNode("b")).isPresent();
    assertThat(global.query(services)).isEmpty();
    awaitRows(regional, "SELECT region FROM bridge_regions", "eu");
  }

  @Test
  void badSchemaChangeAtTheSourceLeavesTheTargetUnchanged() {
    start(20, UP, DOWN);
    String count = "SELECT count(*), sum(healthy) FROM all_apps";
    awaitRows(global, count, "20|20");

    regional.execute("ALTER TABLE apps DROP COLUMN healthy");
    awaitProblem("bridge_failing", "no such column: healthy");
    awaitRows(regional, "SELECT status FROM bridge_regions", "held");
    regional.execute("DROP TABLE apps", APPS);
    awaitProblem("bridge_paused", "20 of 20 rows would be deleted");
    assertThat(global.query(count)).containsExactly("20|20");

    regional.execute(insert(1, 20));
    awaitFlowing();
    assertThat(global.describeProblems()).isEmpty();
  }

  @Test
  void copiesEveryTypeAndSkipsOnlyTheRowsWithoutAUsableKey() {
    String sql = "SELECT k AS \"a%s`b\", v, v AS t, v AS r FROM odd";
    start(0, new Query("odd", true, sql, "odd copy", List.of(), UP.limits()));
    regional.execute(
        "CREATE TABLE odd (id INTEGER PRIMARY KEY, k, v)",
        "INSERT INTO odd (k, v) VALUES ('null', NULL), ('blob', x'00ff'), ('int', 1), ('real',"
            + " 2.5), ('same', 'x'), ('same', 'x'), ('twice', 1), ('twice', 2), (NULL, 1),"
            + " ('large', zeroblob(20000))");
    awaitProblem("odd copy must exist");
    global.execute(
        "CREATE TABLE [odd copy] (region, [a%s`b], v, t TEXT, r REAL, PRIMARY KEY (region,"
            + " [a%s`b]))");

    String copy = "SELECT [a%s`b], quote(v), quote(t), quote(r) FROM [odd copy]";
    awaitRows(
        global,
        copy,
        "null|NULL|NULL|NULL",
        "blob|X'00FF'|X'00FF'|X'00FF'",
        "int|1|'1'|1.0",
        "real|2.5|'2.5'|2.5",
        "same|'x'|'x'|'x'");
    awaitProblem("bridge_failing", "the key ");
    regional.execute("DELETE FROM odd WHERE k IS NULL OR k = 'large'");
    awaitProblem("bridge_failing", "has several different rows");
    regional.execute("DELETE FROM odd WHERE k = 'twice' AND v = 2");
    awaitRows(global, "SELECT v FROM [odd copy] WHERE [a%s`b] = 'twice'", "1");
    await().atMost(Duration.ofMinutes(1)).until(() -> global.describeProblems().isEmpty());
  }
}
