package dev.verdigris.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.admin.JsonFields;
import dev.verdigris.bridge.BridgeConfig.Query;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// This gateway copies `all_apps` into `back` through its region. A gateway of `us`, of which only
/// the row exists, copies `back` into `all_apps`.
@Tag("long")
class CycleTest extends GatewayFixture {
  private static final Query OUT =
      new Query("out", true, "SELECT app, n FROM everywhere", "back", List.of(), UP.limits());
  private static final long OLDER = 1;
  private static final long NEWER = Long.MAX_VALUE / 2;

  /// Several times the interval at which a failing bridge retries.
  private static final Duration RETRIES = Duration.ofSeconds(4);

  @BeforeEach
  void createTarget() {
    global.execute("CREATE TABLE back" + COPY);
  }

  private void publishOtherGateway(long created, String status) {
    String bridges =
        """
        {"in": {"status": "%1$s", "reads": [":back"], "writes": "us:apps"},
         "up": {"status": "%1$s", "reads": ["us:apps"], "writes": ":all_apps"}}\
        """
            .formatted(status);
    global.execute(
        "INSERT OR REPLACE INTO bridge_gateways (id, name, region, state, bridges, created)"
            + " VALUES ('other', 'us-1', 'us', 'active', '%s', %d)".formatted(bridges, created));
  }

  private boolean areBothBridgesStopped() {
    return JsonFields.objects(JsonFields.at(ask("status", "").getFirst(), "bridges")).stream()
            .filter(each -> JsonFields.text(each, "reason").contains("would close a cycle"))
            .count()
        == 2;
  }

  private void assertKeepsCopying(String app) {
    await().during(RETRIES).until(() -> global.describeProblems().isEmpty());
    global.execute("INSERT INTO all_apps VALUES ('us', '%s', 0, 1)".formatted(app));
    awaitRows(global, "SELECT app FROM back WHERE app = '%s'".formatted(app), app);
  }

  @Test
  void bridgesThatCloseCycleStayStoppedUntilItIsGone() {
    start(0);
    awaitRows(global, "SELECT state FROM bridge_gateways", "active");
    publishOtherGateway(NEWER, "flowing");
    global.execute("INSERT INTO all_apps VALUES ('us', 'a', 0, 1)");

    start(0, DOWN, OUT);

    await().during(RETRIES).until(this::areBothBridgesStopped);
    assertThat(regional.query("SELECT app FROM everywhere")).isEmpty();

    global.execute("DELETE FROM bridge_gateways WHERE id = 'other'");
    awaitRows(global, "SELECT app FROM back", "a");
  }

  @Test
  void runningBridgesStopWhenAnOlderGatewayRunsTheRestOfCycle() {
    start(0, DOWN, OUT);
    awaitFlowing();

    publishOtherGateway(OLDER, "flowing");

    await().during(RETRIES).until(this::areBothBridgesStopped);
  }

  @Test
  void runningBridgesContinueWhenTheOtherGatewayIsTheOneToStop() {
    start(0, DOWN, OUT);
    awaitFlowing();

    publishOtherGateway(OLDER, "starting");
    assertKeepsCopying("a");
    publishOtherGateway(NEWER, "flowing");
    assertKeepsCopying("b");
  }
}
