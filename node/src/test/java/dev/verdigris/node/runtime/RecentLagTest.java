package dev.verdigris.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RecentLagTest {
  private static final ActorId WRITER = new ActorId(1, 2);
  private final AtomicLong nanos = new AtomicLong(-7);
  private boolean isCaughtUp = true;
  private final RecentLag lag = new RecentLag(nanos::get, () -> isCaughtUp);

  private void add(int count, Duration each) {
    for (int i = 0; i < count; i++) {
      lag.add(WRITER, each);
    }
  }

  @Test
  void p99IgnoresChangesMergedBeforeNodeHasCaughtUp() {
    isCaughtUp = false;
    assertThat(lag.add(WRITER, Duration.ofMinutes(20))).isEqualTo(Duration.ofMinutes(20));
    assertThat(lag.p99()).isNull();

    isCaughtUp = true;
    lag.add(WRITER, Duration.ofMillis(5));

    assertThat(lag.p99()).isBetween(Duration.ofMillis(5), Duration.ofNanos(5_500_000));
  }

  @Test
  void p99IgnoresSlowestOnePercent() {
    assertThat(lag.p99()).isNull();
    add(990, Duration.ofMillis(5));
    add(10, Duration.ofSeconds(9));
    assertThat(lag.p99()).isBetween(Duration.ofMillis(5), Duration.ofNanos(5_500_000));
    add(1, Duration.ofSeconds(9));
    assertThat(lag.p99()).isBetween(Duration.ofSeconds(9), Duration.ofMillis(9_900));
  }

  @Test
  void clockSkewDoesNotCountAsLag() {
    lag.setClockOffset(WRITER, Duration.ofHours(1));
    add(10, Duration.ofHours(1).plusMillis(5));
    assertThat(lag.p99()).isBetween(Duration.ofMillis(5), Duration.ofNanos(5_500_000));
    lag.setClockOffset(WRITER, Duration.ZERO);
    add(10, Duration.ofHours(-1));
    add(1, Duration.ofSeconds(1));
    assertThat(lag.p99()).isBetween(Duration.ofSeconds(1), Duration.ofMillis(1_100));
  }

  @Test
  void discardsSamplesOlderThanTwoMinutes() {
    add(1, Duration.ofSeconds(1));
    nanos.addAndGet(RecentLag.SLICE.multipliedBy(RecentLag.SLICES - 1).toNanos());
    assertThat(lag.p99()).isNotNull();
    add(1, Duration.ofMillis(1));
    nanos.addAndGet(RecentLag.SLICE.toNanos());
    assertThat(lag.p99()).isLessThan(Duration.ofMillis(2));
    nanos.addAndGet(Duration.ofDays(1).toNanos());
    assertThat(lag.p99()).isNull();
  }
}
