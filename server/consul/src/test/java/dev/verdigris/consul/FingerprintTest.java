package dev.verdigris.consul;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.hash.SeaHash;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FingerprintTest {
  @Test
  void seaHashMatchesPublishedTestVector() {
    byte[] text = "to be or not to be".getBytes(StandardCharsets.UTF_8);
    assertThat(SeaHash.of(text)).isEqualTo(1_988_685_042_348_123_509L);
  }

  @ParameterizedTest
  @CsvSource({
    "service-id0, service-name0, '', 1233, 1337, 127.0.0.2, 2f3f53f656a5c771",
    "service-id, service-name, '', 123, 1337, 127.0.0.1, cb63ab8803927f8c",
    "web, web, a b, '', 80, '', 7978c6fa39303887",
  })
  void serviceFingerprintMatchesCorrosion(
      String id,
      String name,
      String tags,
      String appId,
      int port,
      String address,
      String expected) {
    var service =
        new Service(
            id,
            name,
            tags.isEmpty() ? List.of() : List.of(tags.split(" ")),
            new TreeMap<>(appId.isEmpty() ? Map.of() : Map.of("app_id", appId)),
            port,
            address);
    assertThat(HexFormat.of().toHexDigits(service.fingerprint())).isEqualTo(expected);
  }

  @Test
  void checkFingerprintMatchesCorrosion() {
    assertThat(HexFormat.of().toHexDigits(check("passing", "ok", "").fingerprint()))
        .isEqualTo("99b2e059ff9fa1a2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '\'',
      value = {
        "''|true|false",
        "free text|true|false",
        "{\"hash_include\": [\"status\", \"output\"]}|true|true",
        "{\"hash_include\": [\"output\"]}|false|true",
        "{\"hash_include\": []}|false|false",
        "{\"hash_include\": [\"mood\"]}|true|false",
        "{\"hash_include\"|true|false",
      })
  void checkNotesSelectHashedFields(String notes, boolean status, boolean output) {
    long before = check("passing", "ok", notes).fingerprint();
    assertThat(check("critical", "ok", notes).fingerprint() != before).isEqualTo(status);
    assertThat(check("passing", "slow", notes).fingerprint() != before).isEqualTo(output);
  }

  private static Check check(String status, String output, String notes) {
    return Check.of(
        "c",
        new AgentEntry(
            Map.of(
                "Status",
                status,
                "Output",
                output,
                "Notes",
                notes,
                "ServiceName",
                "web",
                "ServiceID",
                "web-1")));
  }
}
