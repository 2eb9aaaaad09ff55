package dev.verdigris.node.peers;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SyncThrottleTest {
  private static final long WORK = 10_000_000;

  /// Returns how long 100 units of work take, including pauses, as a multiple of one unit.
  private static double duration(int processors, boolean clientsWrite) {
    var throttle = new SyncThrottle(processors);
    long now = 0;
    for (int i = 0; i < 100; i++) {
      now += WORK;
      now += throttle.pauseAfter(WORK, clientsWrite ? i : 0, now);
    }
    return (double) now / WORK;
  }

  @Test
  void limitsSyncToItsCpuShareWhileClientsWrite() {
    assertThat(duration(2, true)).isBetween(390.0, 400.0);
    assertThat(duration(4, true)).isBetween(195.0, 200.0);
    assertThat(duration(16, true)).isEqualTo(100);
  }

  @Test
  void doesNotThrottleWithoutClientWrites() {
    assertThat(duration(2, false)).isEqualTo(100);
  }

  @Test
  void doesNotThrottleSmallResponses() {
    var throttle = new SyncThrottle(1);
    assertThat(throttle.pauseAfter(1, 1, 1)).isZero();
    assertThat(throttle.pauseAfter(SyncThrottle.WORK_NANOS_MIN - 2, 2, 2)).isZero();
    assertThat(throttle.pauseAfter(1, 3, 3)).isPositive();
  }
}
