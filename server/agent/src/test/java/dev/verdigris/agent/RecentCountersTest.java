package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.admin.StatsReply.Recent;
import org.junit.jupiter.api.Test;

class RecentCountersTest {
  @Test
  void increaseIsReportedUntilItLeavesTheWindow() {
    var recent = new RecentCounters();
    Recent totals = pauses(3);
    for (int i = 0; i < RecentCounters.SAMPLES_MAX; i++) {
      assertThat(recent.increases(totals)).isEqualTo(pauses(3));
      recent.addSample(totals);
    }
    assertThat(recent.increases(totals)).isEqualTo(pauses(0));
    assertThat(recent.increases(pauses(4))).isEqualTo(pauses(1));
  }

  private static Recent pauses(long count) {
    return new Recent(0, 0, 0, 0, count, 0);
  }
}
