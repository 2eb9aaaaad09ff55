package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.sim.fault.Fault;
import java.time.Duration;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests that verification repairs altered rows, and that the simulator notices when it does not.
class RepairSimulationTest {
  private static final SimConfig ALTERED =
      new SimConfig(
          3,
          Set.of(Fault.ALTERED_ROWS),
          Duration.ofSeconds(4),
          20,
          0,
          false,
          Duration.ofMinutes(3));

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("verdigris.sim.repair-seeds", 6));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void alteredRowsAreRepairedWhileOtherNodesWrite(long seed) {
    try (var cluster = new SimCluster(ALTERED, seed)) {
      assertThat(cluster.runWorkload().crashes())
          .as("the restart with the altered disk")
          .isEqualTo(1);
    }
  }

  @Test
  void alteredRowsAreDetectedWithoutRepair() {
    var withoutRepair =
        new BugInjection() {
          @Override
          public boolean dropsRepairs() {
            return true;
          }
        };
    assertThatThrownBy(() -> seeds().forEach(seed -> run(ALTERED, seed, withoutRepair)))
        .isInstanceOf(SimulationFailure.class)
        .message()
        .containsPattern("shows|differs from");
  }

  private static void run(SimConfig config, long seed, BugInjection bug) {
    try (var cluster = new SimCluster(config, seed, bug)) {
      cluster.runWorkload();
    }
  }
}
