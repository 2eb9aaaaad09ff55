package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Verifies that the runs of [DdlSimulationTest] fail when any replication rule is broken.
@Tag("long")
@Tag("extended")
class ReplicationRulesTest {
  private static final int SEEDS_MAX = 200;

  /// Seeds that expose most of the bugs and are tried first. If they stop doing so, the test only
  /// gets slower.
  private static final long[] PRIORITY_SEEDS = {9, 14, 10, 1, 27};

  @ParameterizedTest
  @EnumSource
  void simulationFailsWhenRuleIsBroken(ReplicationRule rule) {
    LongStream seeds =
        LongStream.concat(LongStream.of(PRIORITY_SEEDS), LongStream.rangeClosed(1, SEEDS_MAX));
    assertThatThrownBy(() -> seeds.forEach(seed -> DdlSimulationTest.run(seed, rule.broken())))
        .message()
        .containsPattern(rule.symptom);
  }
}
