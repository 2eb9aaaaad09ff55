package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The short version of `verdigris sim --scenario ageing`: one cycle of its faults, in fewer steps.
@Tag("long")
@Tag("extended")
class AgeingSimulationTest {
  private static final AgeingReport.Meter NO_METER =
      new AgeingReport.Meter() {
        @Override
        public long cpuNanos() {
          return 0;
        }

        @Override
        public long heapBytes() {
          return 0;
        }
      };

  @ParameterizedTest
  @ValueSource(longs = 1)
  void fleetKeepsItsRowsAndCollectsTombstonesThroughAllFaults(long seed) {
    AgeingReport report = AgeingFleet.run(104, 4, seed, NO_METER);
    assertThat(report.missedDeletions()).as("rows of the hosts that returned stale").isPositive();
    assertThat(report.late().tombstones()).isLessThan(report.early().tombstones() * 6 / 5);
    assertThat(report.early().tombstones())
        .as("at most 12 days of deletions")
        .isLessThan(12 * 4 * 10 * 3);
    assertThat(report.late().databaseBytes() - report.early().databaseBytes())
        .as("a past host leaves its versions, its epochs and its entry in the GC horizon")
        .isLessThan(320L * (report.late().pastHosts() - report.early().pastHosts()));
  }
}
