package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.protocol.Effect;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Judges tombstone collection against the same changes merged without collection.
@Tag("long")
class AbsenceSimulationTest {
  /// Lets stale nodes sync without comparing their keys.
  private static final BugInjection WITHOUT_COMPARISON =
      new BugInjection() {
        @Override
        public List<Effect> filterEffect(int host, Effect effect) {
          return List.of(
              effect instanceof Effect.CompareKeys(_, var horizon)
                  ? new Effect.AdoptHorizon(horizon, 1)
                  : effect);
        }
      };

  private static long[] seeds() {
    Long only = Long.getLong("verdigris.sim.seed");
    long first = Long.getLong("verdigris.sim.first-seed", 1);
    return only != null
        ? new long[] {only}
        : LongStream.range(first, first + Long.getLong("verdigris.sim.reaper-seeds", 12)).toArray();
  }

  @Test
  void collectionLosesNoWriteAndListsRevivedRows() {
    var failures = new ArrayList<AssertionError>();
    var results = new ArrayList<AbsenceRun.Result>();
    for (long seed : seeds()) {
      try {
        results.add(AbsenceRun.run(seed, BugInjection.NONE));
      } catch (AssertionError failure) {
        System.out.println(failure.getMessage());
        failures.add(failure);
      }
    }
    long removed = results.stream().mapToLong(AbsenceRun.Result::removed).sum();
    long untouched = results.stream().mapToLong(each -> each.revivals().untouched()).sum();
    System.out.printf(
        "passed=%d failed=%d removed=%d revived: updated=%d untouched=%d inserted=%d%n",
        results.size(),
        failures.size(),
        removed,
        results.stream().mapToLong(each -> each.revivals().updated()).sum(),
        untouched,
        results.stream().mapToLong(each -> each.revivals().inserted()).sum());
    if (!failures.isEmpty()) {
      throw failures.getFirst();
    }
    if (results.size() > 1) {
      assertThat(untouched).as("listing a row is the exception").isLessThan(removed / 20);
    }
  }

  @Test
  void oracleRejectsCollectionByAgeAlone() {
    assertThatThrownBy(
            () ->
                LongStream.rangeClosed(1, 30)
                    .forEach(seed -> AbsenceRun.run(seed, WITHOUT_COMPARISON)))
        .hasMessageContaining("which no node has listed");
  }
}
