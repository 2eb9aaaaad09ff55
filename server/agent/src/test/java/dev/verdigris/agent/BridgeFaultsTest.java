package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.admin.JsonFields;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Two gateways of one region, of which the first is slow, frozen, cut off or dead. Another region
/// must see a counter rise steadily.
@Tag("long")
@Tag("extended")
class BridgeFaultsTest extends BridgeFixture {
  private static final String COUNTER =
      "SELECT n FROM everywhere WHERE region = 'eu' AND app = 'a1'";

  private Regions.Gateway one;
  private Regions.Gateway two;
  private Regions.Gateway us;
  private Regions.Node host;
  private List<Object> seen;
  private int counter;

  @BeforeEach
  void start() throws Exception {
    one = startRegion("eu", "eu", 3, BOTH);
    awaitFlowing(one);
    two = regions.addGateway("eu", "", BOTH);
    host = regions.addHost("eu", "");
    us = startRegion("us", "us", 1, BOTH);
    awaitFlowing(one, two, us);
    awaitRows(us.regional(), COUNTER, "0");
    awaitRows(host, "SELECT count(*) FROM everywhere", "4");
    seen = watch(us.regional(), COUNTER);
  }

  private void count(int steps) {
    for (int i = 0; i < steps; i++) {
      host.execute("UPDATE apps SET n = " + ++counter + " WHERE app = 'a1'");
      awaitRows(us.regional(), COUNTER, String.valueOf(counter));
    }
  }

  private void assertSteadyRise() {
    awaitFlowing(two);
    count(2);
    List<Long> expected = LongStream.rangeClosed(1, counter).boxed().toList();
    await()
        .during(Duration.ofSeconds(3))
        .atMost(Duration.ofSeconds(20))
        .untilAsserted(() -> assertThat(seen).isEqualTo(expected));
  }

  private static void awaitState(Regions.Gateway gateway, String state) {
    await().until(() -> JsonFields.text(status(gateway), "state").equals(state));
  }

  @Test
  void slowGatewayDoesNotRepeatOldValuesEvenIfTheyRecur() {
    List<Object> health =
        watch(us.regional(), "SELECT healthy FROM everywhere WHERE region = 'eu' AND app = 'a2'");
    one.regional().api.delay(Duration.ofMillis(1_200));

    for (int healthy : List.of(0, 1)) {
      host.execute("UPDATE apps SET healthy = " + healthy + " WHERE app = 'a2'");
      awaitRows(us.regional(), "SELECT min(healthy) FROM everywhere", String.valueOf(healthy));
    }
    count(10);

    assertSteadyRise();
    assertThat(health).containsExactly(0L, 1L);
  }

  @Test
  void frozenNodeDelaysNothingAndOverwritesNothingWhenItReturns() {
    one.regional().api.freeze();
    count(5);
    awaitState(one, "waiting");
    count(5);

    one.regional().api.thaw();

    awaitFlowing(one);
    assertSteadyRise();
  }

  @Test
  void regionWithoutRunningGatewayDoesNotPresentOtherRegionsAsCurrent() {
    String status = "SELECT status FROM bridge_regions WHERE region = 'us'";
    awaitRows(host, status, "current");

    // Neither gateway can say that it is gone: one loses its host, and the other only its bridge.
    regions.cutOff(one.regional(), one.global());
    two.regional().api.freeze();
    awaitRows(host, status, "unknown");
    await().until(() -> host.problems().contains("no_gateway"));

    two.regional().api.thaw();
    awaitRows(host, status, "current");
    await().until(() -> !host.problems().contains("no_gateway"));
    count(1);
  }

  @Test
  void gatewayThatIsCutOffFromItsRegionDoesNotRestoreOldRows() {
    regions.cutOff(one.regional());
    count(5);
    awaitState(one, "standby");
    count(5);

    regions.heal();

    awaitFlowing(one);
    assertSteadyRise();
  }

  @Test
  void gatewayThatIsCutOffFromTheGlobalClusterDoesNotImportOldRows() {
    List<Object> imported = watch(host, "SELECT n FROM everywhere WHERE region = 'us'");
    regions.cutOff(one.global());
    count(3);
    us.regional().execute("UPDATE apps SET n = 1");
    awaitState(one, "standby");
    count(3);

    regions.heal();

    awaitFlowing(one);
    assertSteadyRise();
    assertThat(imported).containsExactly(1L);
  }

  @Test
  void survivorTakesOverAndRepairsWhatAnotherWriterHasChanged() {
    count(2);
    regions.cutOff(one.regional(), one.global());
    one.stop(); // without a farewell, as after a crash
    count(5);

    us.global().execute("DELETE FROM all_apps WHERE region = 'eu' AND app = 'a3'");

    awaitRows(us.global(), "SELECT count(*) FROM all_apps WHERE region = 'eu'", "3");
    assertSteadyRise();
  }

  @Test
  void regionThatIsCutOffKeepsItsRowsIsMarkedUnreachableAndConverges() {
    String freshness = "SELECT status FROM bridge_regions WHERE region = 'eu'";
    regions.cutOff(us.global());
    host.execute("UPDATE apps SET n = " + ++counter + " WHERE app = 'a1'");
    awaitRows(us.regional(), freshness, "unreachable");
    assertThat(us.regional().query(COUNTER)).containsExactly("0");

    regions.heal();

    awaitRows(us.regional(), freshness, "current");
    awaitRows(us.regional(), COUNTER, "1");
    assertSteadyRise();
  }
}
