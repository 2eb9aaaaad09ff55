package dev.verdigris.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.bridge.BridgeConfig;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BridgeSectionTest {
  private static final String VALID =
      """
      db.path = "db.sqlite"
      api.bind_addr = "127.0.0.1:2"
      gossip = { bind_addr = "127.0.0.1:3", plaintext = true }
      [bridge]
      region = "EU"
      name = "one"
      regional = { url = "http://127.0.0.1:1", token = "secret" }
      global.url = "http://127.0.0.1:2"
      [bridge.queries.discovery-export]
      max_rows = 5
      [bridge.queries.first]
      direction = "up"
      query = "SELECT a FROM source"
      table = "summary"
      [bridge.queries.second]
      direction = "down"
      query = "SELECT * FROM Summary"
      table = "copy"
      """;

  private static BridgeConfig parse(String toml) {
    return Config.parse(toml, "test", Map.of()).get(BridgeConfig.class);
  }

  @Test
  void readsTheBridgesAndHidesTheToken() {
    BridgeConfig config = parse(VALID);

    assertThat(config.region()).isEqualTo("eu");
    assertThat(config.queries()).hasSize(6);
    assertThat(config.toString()).contains("rows=5,").doesNotContain("secret");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "copy"             | "SOURCE"                             | closes a cycle
          FROM source        | FROM source WHERE a IN copy          | closes a cycle
          FROM source        | FROM (SELECT a FROM x JOIN copy)     | closes a cycle
          "summary"          | "discovery_remote_services"          | are reserved
          SELECT a FROM      | DELETE FROM                          | one SELECT
          FROM source        | FROM source; SELECT 1                | one SELECT
          FROM source        | FROM source WHERE a = ?              | without parameters
          direction = "up"   | direction = "sideways"               | one of up, down
          direction = "up"   | ''                                   | first.direction
          max_rows = 5       | max_delete_percent = 101             | from 0 to 100
          max_rows = 5       | table = "mine"                       | only the limits
          "EU"               | "e.u"                                | letters, digits
          name = "one"       | ''                                   | bridge.name
          http://127.0.0.1:1 | http://127.0.0.1:2                   | must differ
          http://127.0.0.1:1 | 127.0.0.1:1                          | a URL such as
          http://127.0.0.1:1 | http://127.0.0.1:99999               | a URL such as
          http://127.0.0.1:1 | http://[:::]:1                       | a URL such as
          """)
  void rejectsInvalidSetting(String valid, String invalid, String message) {
    assertThatThrownBy(() -> parse(VALID.replace(valid, invalid)))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(message);
  }

  @Test
  void rejectsTwoBridgesWithOneTarget() {
    assertThatThrownBy(() -> parse(VALID.replace("down", "up").replace("copy", "summary")))
        .hasMessageContaining("second writes summary, as first does");
  }
}
