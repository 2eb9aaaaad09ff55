package dev.verdigris.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class RunMemoryTest {
  /// The number of rows that fit in the budget.
  private static final int ROWS = 12_800;

  private final RunMemory memory = new RunMemory((long) ROWS * RunMemory.BYTES_PER_ROW);

  @Test
  void runWaitsUntilAnotherRunReleasesMemory() throws InterruptedException {
    RunMemory.Reservation first = memory.reserve(ROWS / 2 + 100);

    FutureTask<RunMemory.Reservation> second = reserveOnAnotherThread(ROWS / 2);
    assertThat(second).as("the second run, while the first holds the memory").isNotDone();

    first.close();
    assertThat(second)
        .as("the second run, after the first released the memory")
        .succeedsWithin(Duration.ofSeconds(30));
  }

  @Test
  void runsThatFitTogetherDoNotWait() throws InterruptedException {
    try (RunMemory.Reservation _ = memory.reserve(ROWS / 2)) {
      assertThat(reserveOnAnotherThread(ROWS / 2)).succeedsWithin(Duration.ofSeconds(30));
    }
  }

  @Test
  void rejectsResultLargerThanBudgetAndSuggestsLargerHeap() {
    assertThatThrownBy(() -> memory.reserve(2 * ROWS))
        .isInstanceOf(RunMemory.ResultTooLargeException.class)
        .hasMessageContaining("has 25600 rows")
        .hasMessageContaining("at most 12800")
        .hasMessageContaining("-Xmx");
  }

  /// Starts a reservation on a new thread and returns once that thread is blocked or has finished.
  private FutureTask<RunMemory.Reservation> reserveOnAnotherThread(int rows) {
    var reservation = new FutureTask<>(() -> memory.reserve(rows));
    Thread thread = Thread.ofPlatform().daemon().start(reservation);
    LiveNode.await()
        .until(() -> !thread.isAlive() || thread.getState() == Thread.State.TIMED_WAITING);
    return reservation;
  }
}
