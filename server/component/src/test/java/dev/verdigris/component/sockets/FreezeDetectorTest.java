package dev.verdigris.component.sockets;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FreezeDetectorTest {
  private static final long PERIOD = FreezeDetector.PERIOD.toNanos();

  @Test
  void reportsAPauseFromItsEndUntilTicksAreRegularAgain() {
    var pauses = new FreezeDetector();
    pauses.tick(0);
    assertThat(pauses.hasJustResumed(PERIOD)).isFalse();

    for (long period = 10; period < 14; period++) {
      assertThat(pauses.hasJustResumed(period * PERIOD)).isTrue();
      pauses.tick(period * PERIOD);
    }
    assertThat(pauses.hasJustResumed(14 * PERIOD)).isFalse();
  }
}
