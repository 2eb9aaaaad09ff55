package dev.verdigris.discovery.bridge;

import static dev.verdigris.discovery.bridge.GatewayState.ACTIVE;
import static dev.verdigris.discovery.bridge.GatewayState.CONFLICT;
import static dev.verdigris.discovery.bridge.GatewayState.STANDBY;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// This gateway is in `eu`, and was created at 5.
class GatewayTransitionTest {
  private static final long ROUND = 10;

  private final Map<String, GatewayRow> regional = new HashMap<>();
  private final Map<String, GatewayRow> global = new HashMap<>();

  private GatewayRow addElsewhere(
      String id, String region, GatewayState state, long nodes, long created) {
    var row =
        new GatewayRow(
            id, id, region, id, state, BridgeDescriptions.NONE, nodes, nodes, created, ROUND);
    global.put(id, row);
    return row;
  }

  private GatewayRow addHere(
      String id, String region, GatewayState state, long nodes, long created) {
    GatewayRow row = addElsewhere(id, region, state, nodes, created);
    regional.put(id, row);
    return row;
  }

  private GatewayState next(GatewayState from, long nodes, long countedRound) {
    GatewayRow self = addHere("self", "eu", from, nodes, 5);
    var roster = new GatewayRoster("self", regional, global, global.keySet(), 0);
    return GatewayTransition.from(self, roster, countedRound).to();
  }

  @ParameterizedTest
  @CsvSource({"ACTIVE, 1, CONFLICT", "ACTIVE, 9, ACTIVE", "CONFLICT, 9, CONFLICT"})
  void yieldsItsNameToAnOlderClusterAndDoesNotTakeItBack(
      GatewayState from, long rivalCreated, GatewayState to) {
    addElsewhere("rival", "eu", ACTIVE, 3, rivalCreated);

    assertThat(next(from, 3, ROUND)).isEqualTo(to);
  }

  @Test
  void conflictsWithAnOlderSiblingOfAnotherNameUntilThatStops() {
    addHere("sibling", "us", ACTIVE, 3, 1);
    assertThat(next(ACTIVE, 3, ROUND)).isEqualTo(CONFLICT);

    addHere("sibling", "us", GatewayState.STOPPED, 3, 1);
    assertThat(next(CONFLICT, 3, ROUND)).isEqualTo(ACTIVE);
  }

  @ParameterizedTest
  @CsvSource({
    "ACTIVE, 6, 10, STANDBY",
    "STANDBY, 6, 10, STANDBY",
    "ACTIVE, 5, 10, ACTIVE",
    "WAITING, 6, 10, ACTIVE",
    "ACTIVE, 6, 11, ACTIVE"
  })
  void standsByForARunningSiblingThatHasSinceCountedTwiceAsManyNodes(
      GatewayState sibling, long siblingNodes, long countedRound, GatewayState to) {
    addHere("sibling", "eu", sibling, siblingNodes, 1);

    assertThat(next(ACTIVE, 3, countedRound)).isEqualTo(to);
  }

  @Test
  void isolatedGatewayStandsByOnlyIfItHasASiblingAndThereIsAnotherRegion() {
    addElsewhere("far", "us", ACTIVE, 1, 2);
    assertThat(next(ACTIVE, 1, ROUND)).isEqualTo(ACTIVE);

    addHere("sibling", "eu", ACTIVE, 1, 1);
    assertThat(next(ACTIVE, 1, ROUND)).isEqualTo(STANDBY);
  }
}
