package dev.verdigris.store.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SweepSchedulerTest {
  private static final long MAX_WAIT = 1_000;
  private static final long WORK = 10;
  private static final long PAUSE = 90;

  private final AtomicLong nanos = new AtomicLong();
  private final List<Long> stepStarts = new ArrayList<>();
  private final SweepScheduler.Sweep idle = maxWait -> maxWait;
  private final SweepScheduler.Sweep busy =
      _ -> {
        stepStarts.add(nanos.getAndAdd(WORK));
        return PAUSE;
      };

  @Test
  void pauseStartsAfterStepAndIsKeptDespiteFrequentCalls() {
    var sweeps = new SweepScheduler(List.of(idle, busy, idle), nanos::get);
    for (; nanos.get() < 250; nanos.incrementAndGet()) {
      long remaining = sweeps.step(MAX_WAIT);
      assertThat(remaining).isEqualTo(stepStarts.getLast() + WORK + PAUSE - nanos.get());
    }

    assertThat(stepStarts).containsExactly(0L, 100L, 200L);
  }

  @Test
  void idleSweepWaitsForTheMaximum() {
    assertThat(new SweepScheduler(List.of(idle), nanos::get).step(MAX_WAIT)).isEqualTo(MAX_WAIT);
  }
}
