package dev.verdigris.cli.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HistoryTimesTest {
  @ParameterizedTest
  @CsvSource({
    "02:30, 2026-03-02T02:30:00Z",
    "2:30:15, 2026-03-02T02:30:15Z",
    "22:00, 2026-03-01T22:00:00Z",
    "04:00+02:00, 2026-03-02T02:00:00Z",
    "18:00-08:00, 2026-03-02T02:00:00Z",
    "90m, 2026-03-02T01:30:00Z",
    "2026-02-01, 2026-02-01T00:00:00Z"
  })
  void timeOfDayIsItsLastOccurrence(String text, Instant expected) {
    Instant now = Instant.parse("2026-03-02T03:00:00Z");

    assertThat(HistoryTimes.parse(text, now, now)).isEqualTo(expected);
  }
}
