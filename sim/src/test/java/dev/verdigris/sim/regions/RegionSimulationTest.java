package dev.verdigris.sim.regions;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class RegionSimulationTest {
  private static final List<Duration> TIMES = new ArrayList<>();

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("verdigris.sim.region-seeds", 40));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("long")
  void targetsConvergeAndLookupsBecomeRightWithinTheBound(long seed) {
    Duration time = RegionSimulation.run(seed);

    TIMES.add(time);
    assertThat(time).as("seed %d", seed).isLessThanOrEqualTo(RegionSimulation.BOUND);
  }

  /// The faults of one seed may leave all lookups right, but not those of several.
  @AfterAll
  static void assertFaultsAffectedLookups() {
    List<Duration> times = TIMES.stream().sorted().toList();
    TIMES.clear();
    if (times.size() > 1) {
      System.out.printf(
          "lookups were right after p50=%s max=%s%n", times.get(times.size() / 2), times.getLast());
      assertThat(times.getLast()).isPositive();
    }
  }
}
