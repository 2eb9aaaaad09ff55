package dev.verdigris.bench.accuracy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.bench.accuracy.AccuracyReport.Result;
import dev.verdigris.bench.harness.ReportHeader;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AccuracyReportTest {
  private static AccuracyReport report(List<List<Fault>> plans, Result... results) {
    return new AccuracyReport(ReportHeader.begin("accuracy"), plans, List.of(results));
  }

  private static Result result(Product product, String version, Fault fault, double dead) {
    return new Result(product, version, Map.of(fault, new Score(0, dead)), null);
  }

  @Test
  void jsonOmitsTheTotalAndSummaryIfOneTestbedFailed() {
    AccuracyReport report =
        report(
            List.of(List.of(Fault.INSTANCE), List.of(Fault.HANG)),
            result(Product.VERDIGRIS, "v1", Fault.INSTANCE, 1.5)
                .plus(result(Product.VERDIGRIS, "v1", Fault.HANG, 2)),
            result(Product.CONSUL, "c1", Fault.INSTANCE, 1)
                .plus(new Result(Product.CONSUL, "c1", Map.of(), "did not start")));

    assertThat(report.isComplete()).isFalse();
    assertThat(report.json())
        .contains("\"testbeds\":[[\"INSTANCE\"],[\"HANG\"]]", "\"summary\":[]")
        .contains("\"version\":\"c1\"", "\"failure\":\"did not start\"")
        .endsWith("{\"name\":\"total\",\"Verdigris\":{\"missing\":0.0,\"dead\":3.5}}]}\n");
  }

  @Test
  void summaryTotalsAllFaultsAndListsThoseMoreThanTwoSecondsWorse() {
    AccuracyReport report =
        report(
            List.of(List.of(Fault.HANG, Fault.TTL_HANG, Fault.SLOW_WRITE, Fault.FULL_DISK)),
            new Result(
                Product.VERDIGRIS,
                "verdigris 0.3.0",
                Map.of(
                    Fault.HANG, new Score(0, 3),
                    Fault.TTL_HANG, new Score(1.5, 2),
                    Fault.SLOW_WRITE, new Score(0, 2.5),
                    Fault.FULL_DISK, new Score(1, 0)),
                null),
            new Result(
                Product.CONSUL,
                "Consul v1.7.3",
                Map.of(
                    Fault.HANG, new Score(0, 1),
                    Fault.TTL_HANG, new Score(0, 1),
                    Fault.FULL_DISK, new Score(38, 0)),
                null));

    assertThat(report.table())
        .endsWith(
            """

            Total of 4 faults: 10.0 for Verdigris, and 40.0 for Consul 1.7.3 (2020). The ratio is 0.25.
            Verdigris is 2.5 s worse: TTL check: a host hangs for 30 s.
            """);
  }

  @Test
  void summaryListsTheFaultsInWhichATableIsWorseThanRegistrations() {
    var slight = new Score(0, 1);
    AccuracyReport report =
        report(
            List.of(List.of(Fault.HOST_DEAD, Fault.HANG, Fault.TTL_HANG)),
            new Result(
                Product.VERDIGRIS,
                "v1",
                Map.of(Fault.HOST_DEAD, slight, Fault.HANG, slight, Fault.TTL_HANG, slight),
                null),
            result(Product.TABLE, "v1", Fault.HOST_DEAD, 2)
                .plus(result(Product.TABLE, "v1", Fault.HANG, 30)));

    assertThat(report.table()).endsWith("\n\nTable is 29.0 s worse: " + Fault.HANG.title + ".\n");
  }

  @Test
  void summaryGivesNoYearForAnotherConsulAndNoRatioToZero() {
    AccuracyReport report =
        report(
            List.of(List.of(Fault.HANG)),
            result(Product.VERDIGRIS, "verdigris 0.3.0", Fault.HANG, 1),
            result(Product.CONSUL, "Consul v1.20.1", Fault.HANG, 0));

    assertThat(report.table())
        .endsWith("0.0 for Consul 1.20.1.\nIn no fault is Verdigris more than 2 s worse.\n");
  }
}
