package dev.verdigris.node.verify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;

class CpuBudgetTest {
  private static final long MILLISECOND = 1_000_000;

  @Test
  void littleWorkNeedsNoPause() {
    assertThat(new CpuBudget(0).pauseAfter(100 * MILLISECOND, 0.005, 0)).isZero();
  }

  @Test
  void continuousWorkGetsItsShareEvenAfterALongIdleTime() {
    var budget = new CpuBudget(0);
    long start = 1_000_000_000 * MILLISECOND;
    long now = start;
    for (int i = 0; i < 10_000; i++) {
      now += 20 * MILLISECOND;
      now += budget.pauseAfter(20 * MILLISECOND, 0.005, now);
    }
    assertThat(10_000.0 * 20 * MILLISECOND / (now - start)).isCloseTo(0.005, within(0.0001));
  }
}
