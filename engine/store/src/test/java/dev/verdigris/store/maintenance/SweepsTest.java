package dev.verdigris.store.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SweepsTest {
  private static final long LONGEST = 1_000;
  private static final long WORK = 10;
  private static final long PAUSE = 90;

  private final AtomicLong nanos = new AtomicLong();
  private final List<Long> begun = new ArrayList<>();
  private final SweepScheduler.Sweep idle = longest -> longest;
  private final SweepScheduler.Sweep busy =
      _ -> {
        begun.add(nanos.getAndAdd(WORK));
        return PAUSE;
      };

  @Test
  void aPauseBeginsAfterTheStepAndIsKeptHoweverOftenSomebodyLooks() {
    var sweeps = new SweepScheduler(List.of(idle, busy, idle), nanos::get);
    for (; nanos.get() < 250; nanos.incrementAndGet()) {
      long left = sweeps.step(LONGEST);
      assertThat(left).isEqualTo(begun.getLast() + WORK + PAUSE - nanos.get());
    }

    assertThat(begun).containsExactly(0L, 100L, 200L);
  }

  @Test
  void withoutWorkThePauseIsTheLongest() {
    assertThat(new SweepScheduler(List.of(idle), nanos::get).step(LONGEST)).isEqualTo(LONGEST);
  }
}
