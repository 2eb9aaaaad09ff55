package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs whole clusters under random faults. Some bugs need many nodes and others need few. Large
/// clusters are expensive, so one seed in 20 has 41 to 50 nodes and the others have 5 to 19. Half have
/// [SmallLimits].
///
/// `-Dverdigris.sim.seeds=N` runs N seeds.
@Order(1)
class SimulationTest {
  /// Includes one large cluster. The first 16 seeds detect all [Bugs] that are visible after
  /// convergence.
  private static final int SEEDS = 20;

  private static final int FEW_NODES_MIN = 5;
  private static final int FEW_NODES_MAX = 19;
  private static final int MANY_NODES_MIN = 41;
  private static final int MANY_NODES_MAX = 50;

  private static final Map<Long, Set<Threshold>> CROSSED = new ConcurrentHashMap<>();

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("verdigris.sim.seeds", SEEDS));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Execution(ExecutionMode.CONCURRENT) // Each seed has its own cluster.
  @Tag("long")
  void everySeedConvergesToEqualRows(long seed) {
    try (var cluster =
        new SimCluster(configOf(seed), SmallLimits.protocols(seed), seed, BugInjection.NONE)) {
      assertThat(cluster.runWorkload().commits()).isPositive();
      CROSSED.put(seed, cluster.crossedThresholds());
    }
  }

  @AfterAll
  static void assertEveryThresholdWasCrossed() {
    Threshold.assertCrossed(CROSSED.values(), SEEDS, threshold -> !threshold.needsCollection());
    CROSSED.clear();
  }

  private static SimConfig configOf(long seed) {
    int nodes =
        seed % 20 == 0
            ? spread(seed / 20, MANY_NODES_MIN, MANY_NODES_MAX)
            : spread(seed, FEW_NODES_MIN, FEW_NODES_MAX);
    return SimConfig.swarm(nodes, seed);
  }

  private static int spread(long seed, int min, int max) {
    return min + (int) (seed * 7 % (max - min + 1));
  }
}
