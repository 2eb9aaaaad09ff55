package dev.verdigris.discovery.history;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CauseTest {
  @ParameterizedTest
  @CsvSource({
    "took 312 ms, took 1450 ms, true",
    "request 9f3c01ab-77e0 failed, request c0ffee12-0b1d failed, true",
    "GET /: 500 Output, GET /: 503 Output, false",
    "db1 is down, db2 is down, false",
    "slow, refused, false"
  })
  void outputsAreOneCauseIfOnlyMeasurementsAndIdsDiffer(
      String one, String other, boolean areAlike) {
    assertThat(new Cause("", one).normalized().equals(new Cause("", other).normalized()))
        .isEqualTo(areAlike);
  }
}
