package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class RecentCountersTest {
  @Test
  void increaseIsReportedUntilItLeavesTheWindow() {
    var recent = new RecentCounters();
    Map<String, Long> totals = Map.of("pauses", 3L);
    for (int i = 0; i < RecentCounters.SAMPLES_MAX; i++) {
      assertThat(recent.increases(totals)).containsEntry("pauses", 3L);
      recent.addSample(totals);
    }
    assertThat(recent.increases(totals)).containsEntry("pauses", 0L);
    assertThat(recent.increases(Map.of("pauses", 4L))).containsEntry("pauses", 1L);
  }
}
