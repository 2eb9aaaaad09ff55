package dev.verdigris.node.transport;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LargeRowLimitsTest {
  private static final long LARGE = Long.MAX_VALUE;

  @Test
  void oneSessionPerDirectionTransfersLargeRows() {
    var limits = new LargeRowLimits(128 << 20);
    var first = limits.startSending();
    var second = limits.startSending();

    assertThat(first.admit(LARGE)).isTrue();
    assertThat(second.admit(LARGE)).isFalse();
    assertThat(second.admit(2 << 20)).isTrue();
    assertThat(first.admit(LARGE)).isTrue();
    assertThat(limits.startReceiving().admit(LARGE)).isTrue();

    first.close();
    assertThat(first.admit(LARGE)).as("a frame that arrives after the session").isFalse();
    assertThat(second.admit(LARGE)).isTrue();
  }

  @Test
  void smallestHeapsEitherSendOrReceive() {
    var limits = new LargeRowLimits(64 << 20);

    assertThat(limits.startSending().admit(LARGE)).isTrue();
    assertThat(limits.startReceiving().admit(LARGE)).isFalse();
  }
}
