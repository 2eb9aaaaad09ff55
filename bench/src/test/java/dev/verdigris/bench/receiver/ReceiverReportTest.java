package dev.verdigris.bench.receiver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.bench.harness.ReportHeader;
import dev.verdigris.bench.harness.Row;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReceiverReportTest {
  @Test
  void reportDividesByTheChangesAndMarksTheLineThatGotWorse() {
    Load load = Load.parse("status=20+rows=180");
    var report =
        new ReceiverReport(
            ReportHeader.begin("receiver"),
            List.of(
                new ReceiverReport.Sample("new", 3, load, new Cost(10, 2_000, 150, 80), 100),
                new ReceiverReport.Sample("old", 3, load, new Cost(20, 1_000, 150, 80), 100)));

    List<Row> rows = report.rowsAgainst("old", Row.Target.NO_HIGHER);

    assertThat(rows.getFirst().name()).startsWith("3 members, rows=180+status=20");
    assertThat(rows).flatExtracting(Row::values).containsExactly(10.0, 0.5, 10.0, 0.5, 150.0);
    assertThat(rows)
        .filteredOn(Row::isMissed)
        .extracting(Row::name)
        .containsExactly("  disk writes per change, kB");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "rows", "rows=-1", "rows=10000", "rows=1+", "writes=1"})
  void invalidLoadIsRejected(String label) {
    assertThatThrownBy(() -> Load.parse(label)).hasMessageStartingWith("invalid load");
  }
}
