package dev.verdigris.deletion;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.protocol.ClusterRetention;
import dev.verdigris.time.HybridClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RetentionTrackerTest {
  private static final long START = 1_800_000_000;
  private static final long DAY = 86_400;

  private long seconds = START;
  private final HybridClock clock = new HybridClock(() -> seconds * 1_000_000_000);
  private final RetentionTracker tracker =
      new RetentionTracker(Duration.ofDays(7), ClusterRetention.NONE, clock);

  private long tick(boolean isSingleNode) {
    tracker.tick(isSingleNode, _ -> {});
    return tracker.collectionTime();
  }

  @Test
  void tombstonesAgeByTheSlowerOfTwoClocks() {
    assertThat(tick(false)).as("before the first sync").isZero();
    tracker.onCaughtUp(clock.now());
    seconds += 60 * DAY;
    assertThat(tick(false)).isEqualTo(START);
    assertThat(tick(true)).isEqualTo(seconds);
    tracker.onCaughtUp(clock.now());
    seconds = START;
    assertThat(tick(false)).isEqualTo(START);
  }

  @Test
  void longerRetentionOfAPeerAppliesWhileItIsConfirmed() {
    tracker.merge(new ClusterRetention(30 * DAY, START + 60 * DAY));
    tick(true);
    assertThat(tracker.effective()).isEqualTo(Duration.ofDays(30));
    seconds += DAY + 1;
    tick(true);
    assertThat(tracker.effective()).isEqualTo(Duration.ofDays(7));
  }
}
