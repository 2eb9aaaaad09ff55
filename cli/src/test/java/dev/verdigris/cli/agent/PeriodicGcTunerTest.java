package dev.verdigris.cli.agent;

import static dev.verdigris.cli.agent.PeriodicGcTuner.FREQUENT;
import static dev.verdigris.cli.agent.PeriodicGcTuner.RARE;
import static dev.verdigris.cli.agent.PeriodicGcTuner.STABLE_POLLS;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeriodicGcTunerTest {
  private final List<Duration> intervals = new ArrayList<>();
  private final PeriodicGcTuner tuner = new PeriodicGcTuner(intervals::add);

  @Test
  void collectionsAreRareOnlyWhileTheHeapIsStable() {
    for (int i = 0; i < 3 * STABLE_POLLS; i++) {
      poll(22 + i % 3);
    }
    assertThat(intervals).containsExactly(RARE);

    poll(200);

    assertThat(intervals).containsExactly(RARE, FREQUENT);
  }

  @Test
  void heapThatShrinksInSmallStepsIsNotStable() {
    for (int mib = 200; mib > 100; mib--) {
      poll(mib);
    }

    assertThat(intervals).isEmpty();
  }

  private void poll(long heapMib) {
    tuner.poll(heapMib << 20);
  }
}
