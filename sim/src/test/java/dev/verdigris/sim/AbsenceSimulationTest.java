package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Judges tombstone collection against the same changes merged without collection.
@Tag("long")
class AbsenceSimulationTest {
  /// Lets stale nodes sync without comparing their keys.
  private static final BugInjection WITHOUT_COMPARISON =
      new BugInjection() {
        @Override
        public boolean skipsKeyComparison() {
          return true;
        }
      };

  private static final int SEEDS = 12;
  private static final List<AbsenceRun.Result> RESULTS = new ArrayList<>();

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("verdigris.sim.reaper-seeds", SEEDS));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void collectionLosesNoWriteAndListsRevivedRows(long seed) {
    RESULTS.add(AbsenceRun.run(seed, BugInjection.NONE));
  }

  /// One seed alone says nothing about the share of listed rows.
  @AfterAll
  static void assertThresholdsWereCrossedAndListingARowIsTheException() {
    List<AbsenceRun.Result> results = List.copyOf(RESULTS);
    RESULTS.clear();
    if (results.size() < 2) {
      return;
    }
    Threshold.assertCrossed(
        results.stream().map(AbsenceRun.Result::crossed).toList(),
        SEEDS,
        Threshold::needsCollection);
    long removed = results.stream().mapToLong(AbsenceRun.Result::removed).sum();
    long untouched = results.stream().mapToLong(each -> each.revivals().untouched()).sum();
    System.out.printf(
        "passed=%d removed=%d revived: updated=%d untouched=%d inserted=%d%n",
        results.size(),
        removed,
        results.stream().mapToLong(each -> each.revivals().updated()).sum(),
        untouched,
        results.stream().mapToLong(each -> each.revivals().inserted()).sum());
    assertThat(untouched).as("listed rows").isLessThan(removed / 20);
  }

  @Test
  @Tag("extended")
  void oracleRejectsCollectionByAgeAlone() {
    assertThatThrownBy(
            () ->
                LongStream.rangeClosed(1, 30)
                    .forEach(seed -> AbsenceRun.run(seed, WITHOUT_COMPARISON)))
        .hasMessageContaining("which no node has listed");
  }
}
