package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.bridge.BridgeRequest;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The circuit breaker and the limits of a bridge.
@Tag("long")
class BridgeBreakerTest extends BridgeFixture {
  private static final String COUNT = "SELECT count(*) FROM all_apps";

  @Test
  void holdsSlowDeletionOnAllGatewaysAndAcrossRestartsUntilItIsReleased() throws Exception {
    var one = startRegion("eu", "eu", 100, BOTH);
    var two = regions.addGateway("eu", "", BOTH);
    awaitRows(two.global(), COUNT, "100");
    awaitFlowing(one, two);

    for (int i = 1; i <= 90; i++) {
      one.regional().execute("DELETE FROM apps WHERE app = 'a" + i + "'");
      if (i <= 25) {
        awaitRows(one.global(), COUNT, String.valueOf(100 - i));
      }
    }
    awaitProblem(one, "bridge_paused", "of 100 rows would be deleted");
    awaitProblem(two, "bridge_paused");
    one.regional()
        .execute(
            "UPDATE apps SET n = 5 WHERE app = 'a99'",
            "UPDATE apps SET healthy = 0 WHERE app = 'a100'");
    awaitRows(two.regional(), "SELECT app FROM everywhere WHERE n = 5 OR NOT healthy", "a100");
    awaitRows(two.regional(), "SELECT status FROM bridge_regions", "held");

    one.global().stop();
    two.global().stop();
    one.global().start();
    two.global().start();
    await().until(() -> two.global().ask(new BridgeRequest("held", "up")).size() == 66);
    assertThat(two.global().query(COUNT)).containsExactly("75");

    two.global().ask(new BridgeRequest("release", "up"));
    // The downward bridge follows without a release of its own.
    awaitRows(one.regional(), "SELECT count(*), sum(n) FROM everywhere", "10|5");
    awaitFlowing(one, two);
  }

  @Test
  void discardKeepsTheRowsUntilTheSourceHasThemAgain() throws Exception {
    var eu = startRegion("eu", "eu", 40, BOTH);
    awaitRows(eu.global(), COUNT, "40");
    eu.regional().execute("DELETE FROM apps WHERE app <> 'a1'");
    awaitProblem(eu, "39 of 40 rows would be deleted");
    assertThat(eu.global().ask(new BridgeRequest("held", "up")))
        .hasSize(39)
        .contains(Map.of("change", "delete", "row", Map.of("app", "a2", "n", 0L, "healthy", 1L)));

    eu.global().ask(new BridgeRequest("discard", "up"));
    eu.global().stop();
    eu.global().start();
    awaitFlowing(eu);
    eu.regional().execute(insert(41, 41));
    awaitRows(eu.global(), COUNT, "41");

    eu.regional().execute(insert(2, 2));
    awaitRows(
        eu.global(),
        "SELECT instr(discarded, '\"a2\"') FROM bridge_breakers WHERE bridge = 'up'",
        "0");
    eu.regional().execute("DELETE FROM apps WHERE app = 'a2'");
    awaitRows(eu.global(), COUNT, "40");
  }

  @Test
  void floodOfRowsIsHeldBackWhileHealthPasses() throws Exception {
    var eu = startRegion("eu", "eu", 20, BOTH + "max_rows = 100\n");
    awaitRows(eu.global(), COUNT, "20");
    eu.global().stop(); // ends the first filling, which has no limit
    eu.global().start();
    awaitFlowing(eu);

    eu.regional().execute(insert(21, 60));
    awaitProblem(eu, "40 rows would be added to 20");
    eu.regional().execute(insert(61, 2_000));
    eu.global().ask(new BridgeRequest("release", "up"));
    awaitProblem(eu, "more rows than max_rows");
    eu.regional().execute("UPDATE apps SET healthy = 0 WHERE app = 'a1'");
    awaitRows(
        eu.global(), "SELECT sum(healthy) = count(*) - 1, count(*) <= 60 FROM all_apps", "1|1");

    eu.regional()
        .execute("DELETE FROM apps WHERE CAST(substr(app, 2) AS INTEGER) BETWEEN 61 AND 1990");
    awaitRows(eu.global(), COUNT, "70");
  }

  @Test
  void rateLimitDelaysUpdatesButNotHealth() throws Exception {
    var eu = startRegion("eu", "eu", 0, BOTH + "max_rows_per_second = 1\n");
    eu.global().stop();
    eu.regional().execute(insert(1, 200));
    eu.global().start();
    awaitRows(eu.global(), "SELECT count(*) > 0 FROM all_apps", "1");

    eu.regional().execute("UPDATE apps SET healthy = 0");

    awaitRows(eu.global(), "SELECT sum(healthy), count(*) < 100 FROM all_apps", "0|1");
  }

  @Test
  void pauseEndsOnceTheHeldChangeIsWithinTheLimit() throws Exception {
    var eu = startRegion("eu", "eu", 20, BOTH);
    awaitRows(eu.global(), COUNT, "20");
    eu.regional().execute("DELETE FROM apps");
    awaitProblem(eu, "20 of 20 rows would be deleted");

    eu.regional().execute(insert(2, 20));

    awaitRows(eu.global(), COUNT, "19");
    awaitFlowing(eu);
  }

  @Test
  void deletingTheRowsOfARetiredRegionPausesNothing() throws Exception {
    var eu = startRegion("eu", "eu", 1, BOTH);
    eu.global()
        .execute("INSERT INTO all_apps SELECT 'old', value, 0, 1 FROM generate_series(1, 30)");
    awaitRows(eu.regional(), "SELECT count(*) FROM everywhere", "31");

    eu.global().execute("DELETE FROM all_apps WHERE region = 'old'");

    awaitRows(eu.regional(), "SELECT count(*) FROM everywhere", "1");
  }

  @Test
  void rowThatViolatesAConstraintIsReportedAndStopsNoOther() throws Exception {
    var eu = startRegion("eu", "eu", 0, BOTH.replace("\"all_apps\"", "\"strict\""));
    eu.global()
        .execute("CREATE TABLE strict" + COPY.replace("n INTEGER", "n INTEGER CHECK (n < 5)"));
    eu.regional().execute(insert(1, 9), "UPDATE apps SET n = 7 WHERE app = 'a4'");

    awaitRows(eu.global(), "SELECT count(*) FROM strict", "8");
    awaitProblem(eu, "bridge_failing", "the target rejects the row [\"a4\"]");

    eu.regional().execute("UPDATE apps SET n = 1, healthy = 0");
    awaitRows(eu.global(), "SELECT count(*), sum(healthy) FROM strict", "9|0");
    await().until(() -> eu.global().problems().isEmpty());
  }
}
