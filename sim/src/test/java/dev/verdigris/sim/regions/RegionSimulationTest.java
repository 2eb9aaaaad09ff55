package dev.verdigris.sim.regions;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RegionSimulationTest {
  @Test
  @Tag("long")
  void targetsConvergeAndLookupsBecomeRightWithinTheBound() {
    List<Duration> times =
        LongStream.rangeClosed(1, Long.getLong("verdigris.sim.region-seeds", 40))
            .mapToObj(RegionSimulation::run)
            .sorted()
            .toList();

    System.out.printf(
        "lookups were right after p50=%s max=%s%n", times.get(times.size() / 2), times.getLast());
    assertThat(times.getLast()).isPositive().isLessThanOrEqualTo(RegionSimulation.BOUND);
  }
}
