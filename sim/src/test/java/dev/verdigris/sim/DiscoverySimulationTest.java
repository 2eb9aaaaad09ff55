package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sim.DiscoveryRun.Result;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs discovery under random faults; see [DiscoveryRun].
///
/// `-Dverdigris.sim.health-seeds=N` runs N seeds.
class DiscoverySimulationTest {
  private static final int SEEDS = 4;

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("verdigris.sim.health-seeds", SEEDS));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void answersStayWithinTheirBoundsUnderRandomFaults(long seed) {
    assertThat(DiscoveryRun.run(seed).required())
        .as("answers that the oracle required")
        .isPositive();
  }

  @Test
  @Tag("long")
  void sameSeedGivesSameRun() {
    Result first = DiscoveryRun.run(1);

    assertThat(DiscoveryRun.run(2).traceHash()).isNotEqualTo(first.traceHash());
    assertThat(DiscoveryRun.run(1)).isEqualTo(first);
  }
}
