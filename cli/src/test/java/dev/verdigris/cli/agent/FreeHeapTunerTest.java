package dev.verdigris.cli.agent;

import static dev.verdigris.cli.agent.FreeHeapTuner.BUSY_ALLOCATION_BYTES;
import static dev.verdigris.cli.agent.FreeHeapTuner.MAX_OPTION;
import static dev.verdigris.cli.agent.FreeHeapTuner.MIN_OPTION;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FreeHeapTunerTest {
  private int minPercent = 25;
  private int maxPercent = 35;
  private long allocatedBytes;
  private final FreeHeapTuner tuner = new FreeHeapTuner(minPercent, maxPercent, this::setOption);

  private void setOption(String name, int percent) {
    minPercent = name.equals(MIN_OPTION) ? percent : minPercent;
    maxPercent = name.equals(MAX_OPTION) ? percent : maxPercent;
    assertThat(minPercent).as("the JVM's constraint").isLessThanOrEqualTo(maxPercent);
  }

  private void poll(long usedMib, long newBytes) {
    allocatedBytes += newBytes;
    tuner.poll(usedMib << 20, allocatedBytes);
  }

  @Test
  void idleNodeKeepsAFixedSizeFreeUntilItIsBusyAgain() {
    poll(96, BUSY_ALLOCATION_BYTES - 1);
    assertThat(maxPercent).isEqualTo(4);

    poll(96, BUSY_ALLOCATION_BYTES);
    poll(96, BUSY_ALLOCATION_BYTES);

    assertThat(minPercent).isEqualTo(25);
    assertThat(maxPercent).isEqualTo(35);
  }

  @Test
  void periodicTaskDoesNotMakeAnIdleNodeBusy() {
    for (int pass = 0; pass < 3; pass++) {
      poll(96, 0);
      poll(96, 2 * BUSY_ALLOCATION_BYTES);

      assertThat(maxPercent).isEqualTo(4);
    }
  }

  @Test
  void smallHeapGetsNoLargerShareThanUnderLoad() {
    poll(6, 0);

    assertThat(maxPercent).isEqualTo(35);
  }
}
