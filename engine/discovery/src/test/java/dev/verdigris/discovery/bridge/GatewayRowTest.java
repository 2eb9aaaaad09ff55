package dev.verdigris.discovery.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Gateways of different releases read each other's rows.
class GatewayRowTest {
  private static final String BRIDGES_OF_0_4_0 =
      """
      {"down":{"definition":"1f","reads":[":all"],"reason":"","status":"flowing","writes":"eu:copy"},\
      "up":{"definition":"2e","reads":["eu:a","eu:b"],"reason":"\\"x\\"","status":"paused","writes":":all"}}\
      """;

  private static GatewayRow read(String state, String bridges) {
    return GatewayRow.of(Row.of(List.of("1", "eu-1", "eu", "n", state, bridges, 1L, 1L, 1L, 1L)));
  }

  @Test
  void readsAndWritesBridgesAsTheEarlierReleaseDoes() {
    var bridges =
        new BridgeDescriptions(
            Map.of(
                "up",
                new BridgeDescription(
                    BridgeState.PAUSED, "\"x\"", "2e", List.of("eu:a", "eu:b"), ":all"),
                "down",
                new BridgeDescription(BridgeState.FLOWING, "", "1f", List.of(":all"), "eu:copy")));

    assertThat(bridges).hasToString(BRIDGES_OF_0_4_0);
    assertThat(read("active", BRIDGES_OF_0_4_0).bridges()).isEqualTo(bridges);
  }

  @ParameterizedTest
  @ValueSource(strings = {"waiting", "active", "standby", "conflict", "stopped", "down"})
  void keepsTheStoredNameOfEachGatewayState(String state) {
    assertThat(read(state, "{}").state()).hasToString(state);
  }

  @ParameterizedTest
  @ValueSource(strings = {"starting", "failing", "flowing", "paused", "released"})
  void keepsTheStoredNameOfEachBridgeState(String state) {
    assertThat(BridgeState.of(state)).hasToString(state);
  }

  @Test
  void acceptsStatesAndFieldsOfALaterRelease() {
    GatewayRow row = read("draining", "{\"up\":{\"status\":\"new\",\"writes\":\":t\",\"more\":1}}");

    assertThat(row.state()).isEqualTo(GatewayState.UNKNOWN);
    assertThat(row.bridges().all())
        .containsExactly(new BridgeDescription(BridgeState.UNKNOWN, "", "", List.of(), ":t"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{", "[]", "{\"up\":1}"})
  void overwrittenColumnDescribesNoBridge(String bridges) {
    assertThat(read("active", bridges).bridges()).isEqualTo(BridgeDescriptions.NONE);
  }
}
