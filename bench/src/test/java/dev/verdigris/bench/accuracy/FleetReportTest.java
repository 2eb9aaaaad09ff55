package dev.verdigris.bench.accuracy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.bench.accuracy.FleetReport.Run;
import dev.verdigris.bench.harness.Machine;
import dev.verdigris.bench.harness.ReportHeader;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class FleetReportTest {
  private static final Machine MACHINE = new Machine("CPU", 2, "Linux", "Java", "3", 0);
  private static final Run MEAN =
      FleetBench.parsePrediction("mean" + " 20 0 20 0 1000 900".repeat(5));
  private static final Run LOWEST =
      FleetBench.parsePrediction("lowest" + " 5 0 5 0 100 100".repeat(5));

  private static FleetReport report(Run... runs) {
    var header = new ReportHeader("accuracy", MACHINE, Instant.EPOCH, Duration.ZERO);
    return new FleetReport(header, new FleetPlan(50), List.of(runs));
  }

  private static List<Double> row(double wrong, double bytes, double machine) {
    return List.of(wrong, 0.0, wrong, 0.0, bytes, bytes, 1.0, 1.0, 1.0, machine);
  }

  @Test
  void warnsOfSaturationAndOfVerdigrisDifferingFromTheMeanPredictionByOverAQuarter() {
    var rows = List.of(row(25, 750, 85), row(26, 1_000, 50), row(20, 740, 50), row(15, 1_250, 86));
    var consul = new Run("Consul", Collections.nCopies(5, row(500, 9_000, 50)), null);

    assertThat(report(new Run("Verdigris", rows, null), MEAN, LOWEST, consul).warnings())
        .containsExactly(
            "Verdigris saturated the cores (17 of 34 are partitioned). Use fewer hosts.",
            "wrong (one host dies) is 1.30 times the prediction.",
            "B/s_mean (15 more die at once) is 0.74 times the prediction.");
  }

  @Test
  void failedRunKeepsItsEarlierPhasesAndMakesTheReportIncomplete() {
    FleetReport report = report(new Run("Consul", List.of(row(7, 1, 1)), "no leader"));

    assertThat(report.isComplete()).isFalse();
    assertThat(report.warnings()).isEmpty();
    assertThat(report.table())
        .containsPattern("Consul +7\\.0 .*\none host dies.*\n +Consul +FAILED");
    assertThat(report.json()).contains("no leader");
  }
}
