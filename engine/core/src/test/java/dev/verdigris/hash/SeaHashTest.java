package dev.verdigris.hash;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SeaHashTest {
  /// The first value is from the algorithm's specification; Corrosion computed the others.
  @ParameterizedTest
  @CsvSource({
    "to be or not to be,1b993a826f4ae575",
    "select * from tests,2ae3ae574c3252c6",
    "SELECT * FROM tests,76a5c52ec86779ce",
    "'',c920ca43256fdcb9"
  })
  void matchesReferenceValues(String text, String hash) {
    assertThat(HexFormat.of().toHexDigits(SeaHash.of(text.getBytes(StandardCharsets.UTF_8))))
        .isEqualTo(hash);
  }
}
