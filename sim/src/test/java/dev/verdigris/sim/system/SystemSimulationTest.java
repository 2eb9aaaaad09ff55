package dev.verdigris.sim.system;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sim.SystemCluster;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the whole-system simulation. `-Dverdigris.sim.seeds=N` runs N seeds.
@Tag("long")
public class SystemSimulationTest {
  private static final int SEEDS = 40;

  /// From this many seeds on, they must together reach every pair of features, rare state and size threshold.
  private static final int COVERING_SEEDS = 300;

  private static int seedsBefore;

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("verdigris.sim.seeds", SEEDS));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void noSeedBreaksARule(long seed) {
    WholeSystem.check(seed, Coverage.TOTAL);
  }

  /// All bootstrap peers return after the other nodes have forgotten them.
  @Test
  void groupsThatHaveForgottenEachOtherReconnect() {
    WholeSystem.check(1378183041, new Coverage());
  }

  /// A deleted row with a composite key returns after a fork and a collection.
  @Test
  void rowThatAForkRevivesIsListed() {
    WholeSystem.check(1214939647, new Coverage());
  }

  /// A removed host returns from its disk image at a bootstrap address, and becomes a new actor.
  @Test
  void nodeWaitsForAHostThatStartedAsARemovedMember() {
    WholeSystem.check(431796048, new Coverage());
  }

  @Test
  void sameSeedGivesSameHistoryAndTrace() {
    Plan plan = Plan.of(1);
    SystemRun.Outcome first = SystemRun.run(plan, SystemCluster::new);

    assertThat(first.writes()).isPositive();
    assertThat(SystemRun.run(plan, SystemCluster::new)).isEqualTo(first);
  }

  @BeforeAll
  static void countEarlierSeeds() {
    seedsBefore = Coverage.TOTAL.seeds();
  }

  /// `build/simulate` runs one seed at a time, and prints the report itself.
  @AfterAll
  static void reportCoverage() {
    int seeds = Coverage.TOTAL.seeds() - seedsBefore;
    if (seeds > 1) {
      System.out.println(Coverage.TOTAL.report());
    }
    if (Long.getLong("verdigris.sim.seeds", SEEDS) >= COVERING_SEEDS && seeds > 1) {
      assertThat(Coverage.TOTAL.unreached()).as("what no seed has reached").isEmpty();
    }
  }
}
