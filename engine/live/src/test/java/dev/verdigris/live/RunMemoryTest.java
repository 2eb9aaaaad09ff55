package dev.verdigris.live;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class RunMemoryTest {
  private static final int ROWS = 10_000;

  private final RunMemory memory = new RunMemory((long) ROWS * RunMemory.BYTES_PER_ROW);

  @Test
  void aRunWaitsForWhatAnotherHas() throws Exception {
    RunMemory.Taken first = memory.take(ROWS - 100);
    Thread second =
        Thread.ofPlatform()
            .start(
                () -> {
                  try (RunMemory.Taken _ = memory.take(ROWS - 100)) {
                    // It has all it needs.
                  } catch (InterruptedException _) {
                    Thread.currentThread().interrupt();
                  }
                });
    while (second.getState() != Thread.State.WAITING) {
      Thread.onSpinWait();
    }
    first.close();
    second.join();
  }

  @Test
  void aResultThatNeverFitsIsRefusedWithWhatToDo() {
    assertThatThrownBy(() -> memory.take(2 * ROWS))
        .isInstanceOf(RunMemory.TooLarge.class)
        .hasMessageContaining("has 20000 rows")
        .hasMessageContaining("-Xmx");
  }
}
