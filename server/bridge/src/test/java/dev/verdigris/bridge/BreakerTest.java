package dev.verdigris.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The circuit breaker and the limits of a bridge.
@Tag("long")
class BreakerTest extends GatewayFixture {
  private static final String COUNT = "SELECT count(*) FROM all_apps";

  @Test
  void discardKeepsTheRowsUntilTheSourceHasThemAgain() {
    start(40, UP, DOWN);
    awaitRows(global, COUNT, "40");
    regional.execute("DELETE FROM apps WHERE app <> 'a1'");
    awaitProblem("39 of 40 rows would be deleted");
    assertThat(ask("held", "up"))
        .hasSize(39)
        .contains(Map.of("change", "delete", "row", Map.of("app", "a2", "n", 0L, "healthy", 1L)));

    ask("discard", "up");
    restart();
    awaitFlowing();
    regional.execute(insert(41, 41));
    awaitRows(global, COUNT, "41");

    regional.execute(insert(2, 2));
    awaitRows(
        global, "SELECT instr(discarded, '\"a2\"') FROM bridge_breakers WHERE bridge = 'up'", "0");
    regional.execute("DELETE FROM apps WHERE app = 'a2'");
    awaitRows(global, COUNT, "40");
  }

  @Test
  void floodOfRowsIsHeldBackWhileHealthPasses() {
    start(20, up("all_apps", 100, 1_000), DOWN);
    awaitRows(global, COUNT, "20");
    restart(); // ends the first filling, which has no limit
    awaitFlowing();

    regional.execute(insert(21, 60));
    awaitProblem("40 rows would be added to 20");
    regional.execute(insert(61, 2_000));
    ask("release", "up");
    awaitProblem("more rows than max_rows");
    regional.execute("UPDATE apps SET healthy = 0 WHERE app = 'a1'");
    awaitRows(global, "SELECT sum(healthy) = count(*) - 1, count(*) <= 60 FROM all_apps", "1|1");

    regional.execute("DELETE FROM apps WHERE CAST(substr(app, 2) AS INTEGER) BETWEEN 61 AND 1990");
    awaitRows(global, COUNT, "70");
  }

  @Test
  void rateLimitDelaysUpdatesButNotHealth() {
    start(200, up("all_apps", 10_000, 1), DOWN);
    awaitRows(global, "SELECT count(*) > 0 FROM all_apps", "1");

    regional.execute("UPDATE apps SET healthy = 0");

    awaitRows(global, "SELECT sum(healthy), count(*) < 100 FROM all_apps", "0|1");
  }

  @Test
  void pauseEndsOnceTheHeldChangeIsWithinTheLimit() {
    start(20, UP, DOWN);
    awaitRows(global, COUNT, "20");
    regional.execute("DELETE FROM apps");
    awaitProblem("20 of 20 rows would be deleted");

    regional.execute(insert(2, 20));

    awaitRows(global, COUNT, "19");
    awaitFlowing();
  }

  @Test
  void deletingTheRowsOfARetiredRegionPausesNothing() {
    start(1, UP, DOWN);
    global.execute("INSERT INTO all_apps SELECT 'old', value, 0, 1 FROM generate_series(1, 30)");
    awaitRows(regional, "SELECT count(*) FROM everywhere", "31");

    global.execute("DELETE FROM all_apps WHERE region = 'old'");

    awaitRows(regional, "SELECT count(*) FROM everywhere", "1");
  }

  @Test
  void rowThatViolatesAConstraintIsReportedAndStopsNoOther() {
    start(0, up("strict", 10_000, 1_000));
    global.execute("CREATE TABLE strict" + COPY.replace("n INTEGER", "n INTEGER CHECK (n < 5)"));
    regional.execute(insert(1, 9), "UPDATE apps SET n = 7 WHERE app = 'a4'");

    awaitRows(global, "SELECT count(*) FROM strict", "8");
    awaitProblem("bridge_failing", "the target rejects the row [\"a4\"]");

    regional.execute("UPDATE apps SET n = 1, healthy = 0");
    awaitRows(global, "SELECT count(*), sum(healthy) FROM strict", "9|0");
    await().until(() -> global.describeProblems().isEmpty());
  }
}
