package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sim.DiscoveryRun.Result;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs discovery under random faults; see [DiscoveryRun].
///
/// `-Dverdigris.sim.health-seeds=N` runs N seeds on small clusters, and
/// `-Dverdigris.sim.large-health-seeds=N` on large ones.
class DiscoverySimulationTest {
  private static final int SEEDS = 4;
  private static final int LARGE_SEEDS = 8;

  /// The thresholds that each seed of a large cluster has crossed.
  private static final Map<Long, Set<DiscoveryThresholds.Threshold>> CROSSED =
      new ConcurrentHashMap<>();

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

  static LongStream largeSeeds() {
    return LongStream.rangeClosed(1, Long.getLong("verdigris.sim.large-health-seeds", LARGE_SEEDS));
  }

  @ParameterizedTest
  @MethodSource("largeSeeds")
  @Tag("long")
  void answersOfALargeClusterStayWithinTheirBounds(long seed) {
    Result result = DiscoveryRun.runLarge(seed);
    CROSSED.put(seed, result.crossed());

    assertThat(result.required()).as("answers that the oracle required").isPositive();
  }

  /// These seeds combine faults in rare ways, such as a host that only one other host can reach.
  @ParameterizedTest
  @ValueSource(
      longs = {
        40_798, 44_461, 44_730, 44_772, 44_845, 44_982, 45_127, 45_219, 71_604, 90_104, 100_718
      })
  @Tag("long")
  @Tag("extended")
  void answersStayWithinTheirBoundsUnderRareCombinationsOfFaults(long seed) {
    assertThat(DiscoveryRun.runLarge(seed).required()).isPositive();
  }

  /// In turn: a row dies that one prober does not know; a host rejoins from behind a broken link; an
  /// isolated node loads an instance of a dead host; a firewall hides a row after a reboot; the address of
  /// a lost row responds again; an owner restarts with the row of a maintenance that has ended.
  @ParameterizedTest
  @ValueSource(longs = {8_100_391, 8_100_798, 8_100_937, 8_100_961, 8_200_691, 8_200_713})
  @Tag("long")
  void answersOfASmallClusterStayWithinTheirBoundsUnderRareFaults(long seed) {
    assertThat(DiscoveryRun.run(seed).required()).isPositive();
  }

  /// A node that cannot send hears an owner return, after it has ceased to count as isolated.
  @Test
  @Tag("long")
  void ownerWhoseAnnouncementIsOverdueIsTestedBeforeItsRowsCount() {
    assertThat(DiscoveryRun.run(710_825).required()).isPositive();
  }

  /// A few other seeds, as in a replay, need not cross them all.
  @AfterAll
  static void seedsCrossEveryThreshold() {
    if (largeSeeds().filter(CROSSED::containsKey).count() >= LARGE_SEEDS) {
      assertThat(CROSSED.values().stream().flatMap(Set::stream))
          .contains(DiscoveryThresholds.Threshold.values());
    }
  }

  @Test
  @Tag("long")
  void sameSeedGivesSameRun() {
    Result first = DiscoveryRun.run(1);

    assertThat(DiscoveryRun.run(2).traceHash()).isNotEqualTo(first.traceHash());
    assertThat(DiscoveryRun.run(1)).isEqualTo(first);
  }
}
