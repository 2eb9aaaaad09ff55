package dev.verdigris.bench.accuracy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.bench.accuracy.AccuracyReport.Result;
import dev.verdigris.bench.harness.ReportHeader;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AccuracyReportTest {
  @Test
  void jsonOmitsTheScoresOfAProductThatFailed() {
    Fault fault = Fault.values()[0];
    var report =
        new AccuracyReport(
            ReportHeader.begin("accuracy"),
            List.of(fault),
            List.of(
                new Result(Product.VERDIGRIS, "v1", Map.of(fault, new Score(1.5, 2)), null),
                new Result(Product.CONSUL, "c1", Map.of(), "did not start")));

    assertThat(report.isComplete()).isFalse();
    assertThat(report.json())
        .contains("{\"name\":\"Verdigris\",\"version\":\"v1\"}", "\"failure\":\"did not start\"")
        .endsWith("{\"name\":\"total\",\"Verdigris\":{\"missing\":1.5,\"dead\":2.0}}]}\n");
  }
}
