package dev.verdigris.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import org.junit.jupiter.api.Test;

class SampleScheduleTest {
  private static final long SECOND = 1_000_000_000;

  @Test
  void checksOfManyConnectionsShareFewWakeUpsAndAreNeverLate() {
    var schedule = new SampleSchedule(123_456_789);
    var wakeUps = new HashSet<Long>();
    for (long now = -SECOND / 2; now < SECOND / 2; now += SECOND / 200) {
      long delay = schedule.delayNanos(now, SECOND);
      assertThat(delay).isBetween(1L, SECOND);
      wakeUps.add(now + delay);
    }
    assertThat(wakeUps).hasSize(2);
  }

  @Test
  void checkThatRunsSlightlyLateKeepsItsPeriod() {
    var schedule = new SampleSchedule(0);
    assertThat(schedule.delayNanos(SECOND + 700, SECOND)).isEqualTo(SECOND - 700);
  }
}
