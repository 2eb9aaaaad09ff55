package dev.verdigris.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MillisecondIoHandlerTest {
  @Test
  void roundsDelaysUpToWholeMilliseconds() {
    assertThat(MillisecondIoHandler.roundedUp(1)).isEqualTo(1_000_000);
    assertThat(MillisecondIoHandler.roundedUp(1_000_000)).isEqualTo(1_000_000);
    assertThat(MillisecondIoHandler.roundedUp(1_300_000)).isEqualTo(2_000_000);
  }

  @Test
  void leavesExpiredAndInfiniteDelaysUnchanged() {
    assertThat(MillisecondIoHandler.roundedUp(0)).isZero();
    assertThat(MillisecondIoHandler.roundedUp(-5)).isEqualTo(-5);
    assertThat(MillisecondIoHandler.roundedUp(Long.MAX_VALUE)).isEqualTo(Long.MAX_VALUE);
  }
}
