package dev.verdigris.templates;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RenderDebouncerTest {
  private static final Delays DELAYS = new Delays(Duration.ofMillis(100), Duration.ofMillis(250));

  private final RenderDebouncer debouncer = new RenderDebouncer(DELAYS, new Random(1));

  private long waitMillis(long nowMillis) {
    return Duration.ofNanos(debouncer.waitNanos(millis(nowMillis))).toMillis();
  }

  private static long millis(long count) {
    return Duration.ofMillis(count).toNanos();
  }

  @Test
  void coalescesBurstOfChanges() {
    debouncer.recordChange(millis(0));
    debouncer.recordChange(millis(60));

    assertThat(waitMillis(100)).isEqualTo(60);
    assertThat(waitMillis(160)).isZero();
  }

  @Test
  void continuousChangesRenderAfterMaximumDelay() {
    for (int i = 0; i <= 240; i += 40) {
      debouncer.recordChange(millis(i));
    }

    assertThat(waitMillis(250)).isZero();
  }

  @Test
  void nothingIsDueWhenNothingChanges() {
    assertThat(waitMillis(0)).isGreaterThan(Duration.ofDays(365).toMillis());
    debouncer.recordChange(millis(0));
    debouncer.recordStart();
    assertThat(waitMillis(1_000)).isGreaterThan(Duration.ofDays(365).toMillis());
  }

  @Test
  void backsOffAfterFailuresAndResetsOnSuccess() {
    long last = 0;
    for (int i = 0; i < 10; i++) {
      long pause = debouncer.recordFailure(0, RenderDebouncer.RETRY_LONGEST).toMillis();
      assertThat(pause).isBetween(last / 2, 60_000L);
      last = pause;
    }
    assertThat(last).isGreaterThanOrEqualTo(30_000);

    debouncer.resetBackoff();
    assertThat(debouncer.recordFailure(0, RenderDebouncer.RETRY_LONGEST))
        .isLessThanOrEqualTo(RenderDebouncer.RETRY_FIRST);
  }

  @Test
  void changeBypassesRetryBackoff() {
    for (int i = 0; i < 10; i++) {
      debouncer.recordFailure(0, RenderDebouncer.RETRY_LONGEST);
    }
    debouncer.recordChange(0);

    assertThat(waitMillis(0)).isEqualTo(100);
  }
}
