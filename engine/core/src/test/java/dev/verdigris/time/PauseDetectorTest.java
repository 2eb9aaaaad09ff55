package dev.verdigris.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PauseDetectorTest {
  private long unixNanos = Duration.ofDays(20_000).toNanos();
  private final PauseDetector detector = new PauseDetector(() -> unixNanos);

  @Test
  void regularTicksAreNoPause() {
    detector.start(() -> 1);
    for (int i = 0; i < 10; i++) {
      unixNanos += PauseDetector.GAP_MAX.toNanos();
      assertThat(detector.tick()).isZero();
    }
  }

  @Test
  void gapIsNoPauseBeforeTheDetectionStarts() {
    detector.tick();
    unixNanos += Duration.ofHours(1).toNanos();
    assertThat(detector.tick()).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {-4, 4})
  void copiesThatSeeTheSameJumpGetDifferentTokens(int seconds) {
    var copy = new PauseDetector(() -> unixNanos);
    detector.start(() -> 1);
    copy.start(() -> 2);
    unixNanos += Duration.ofSeconds(seconds).toNanos();
    long token = detector.tick();
    assertThat(token).isNotZero().isNotEqualTo(copy.tick()).isEqualTo(detector.tick());
  }
}
