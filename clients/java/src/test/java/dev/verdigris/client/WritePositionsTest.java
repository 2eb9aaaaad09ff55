package dev.verdigris.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WritePositionsTest {
  private final WritePositions positions = new WritePositions();

  @Test
  void keepsTheHighestUnsignedCountOfEachOrigin() {
    positions.add("a.9223372036854775808, b.1");
    positions.add("a.5,b.2");
    assertThat(positions).hasToString("a.9223372036854775808,b.2");

    positions.clear();
    assertThat(positions).hasToString("");
  }

  @Test
  void dropsTheLeastRecentlyWrittenOriginBeyond64() {
    for (int i = 0; i < 64; i++) {
      positions.add("n" + i + ".1");
    }
    positions.add("n0.2,n64.1");

    assertThat(positions.toString().split(","))
        .hasSize(64)
        .contains("n0.2", "n64.1")
        .doesNotContain("n1.1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "b", "b.", "b.-1", "b.1&timeout=0", "b.99999999999999999999"})
  void malformedTokenAddsNothing(String token) {
    assertThatIllegalArgumentException().isThrownBy(() -> positions.add("a.1," + token));
    assertThat(positions).hasToString("");
  }
}
