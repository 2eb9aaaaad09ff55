package dev.verdigris.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.net.DeadPathDetector.Action;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class DeadPathDetectorTest {
  private final DeadPathDetector detector = new DeadPathDetector(TransportTimes.DEFAULT);
  private long lastUsedSeconds;

  @Test
  void idleConnectionIsCheckedOnlyAfterUseAndForKeepAlives() {
    long second = 1_000_000_000;
    var idle = new DeadPathDetector(TransportTimes.DEFAULT);
    assertThat(idle.needsCheck(second, 0)).isTrue();
    idle.check(5, 5, second, 0);
    assertThat(idle.needsCheck(2 * second, 0)).isTrue();
    idle.check(5, 5, 2 * second, 0);

    assertThat(idle.needsCheck(14 * second, 0)).isFalse();
    assertThat(idle.needsCheck(15 * second, 0)).as("keep-alive").isTrue();
    assertThat(idle.needsCheck(4 * second, 3 * second)).as("used").isTrue();

    idle.check(6, 5, 4 * second, 3 * second);
    idle.check(6, 5, 5 * second, 3 * second);
    assertThat(idle.needsCheck(6 * second, 3 * second)).as("unanswered").isTrue();
  }

  @Test
  void respondingPeerNeedsNoAction() {
    for (int second = 0; second < 100; second++) {
      assertThat(check(second, 3L * second, 2L * second)).isEqualTo(Action.FINE);
    }
  }

  @Test
  void probesOnceAndThenDeclaresThePathDead() {
    check(0, 10, 10);
    assertThat(check(1, 11, 10)).isEqualTo(Action.FINE);
    assertThat(check(3, 12, 10)).isEqualTo(Action.FINE);
    assertThat(check(4, 12, 10)).isEqualTo(Action.PROBE);
    assertThat(check(6, 13, 10)).isEqualTo(Action.FINE);
    assertThat(check(7, 14, 10)).isEqualTo(Action.DEAD);
  }

  @Test
  void responseToTheProbeKeepsThePathAlive() {
    check(0, 10, 10);
    check(1, 11, 10); // only an acknowledgement, which gets no response
    assertThat(check(4, 11, 10)).isEqualTo(Action.PROBE);
    assertThat(check(5, 12, 11)).isEqualTo(Action.FINE);
    assertThat(check(12, 12, 11)).isEqualTo(Action.FINE);
  }

  @Test
  void idleTimeBeforeAPacketDoesNotCountAsSilence() {
    check(0, 10, 10);
    lastUsedSeconds = 14;
    assertThat(check(14, 11, 10)).isEqualTo(Action.FINE);
    assertThat(check(15, 11, 11)).isEqualTo(Action.FINE);
  }

  @Test
  void sendsKeepAlivesOnlyOnRecentlyUsedConnection() {
    check(0, 10, 10);
    assertThat(check(10, 10, 10)).isEqualTo(Action.FINE);
    assertThat(check(15, 10, 10)).isEqualTo(Action.PROBE);
    assertThat(check(16, 11, 11)).isEqualTo(Action.FINE);
    assertThat(check(700, 11, 11)).isEqualTo(Action.FINE); // unused for more than ten minutes
  }

  private Action check(int second, long sent, long received) {
    return detector.check(sent, received, nanos(second), nanos(lastUsedSeconds));
  }

  private static long nanos(long seconds) {
    return Duration.ofSeconds(seconds).toNanos();
  }
}
