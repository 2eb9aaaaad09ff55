package dev.verdigris.bench.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.bench.crowd.NodeWithHostsView;
import dev.verdigris.bench.harness.Programs;
import dev.verdigris.bench.harness.ReportHeader;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RoutingBenchTest {
  private static final Fleet FLEET = new Fleet(12, 3_000);

  @Test
  @Tag("long")
  @Tag("extended")
  void routesLeaveAndReturnWithTheColumnAndWithFailingMembers() throws Exception {
    var bench =
        new RoutingBench(
            Map.of("Verdigris", Programs.verdigris()), FLEET, 1, NodeWithHostsView::start, _ -> {});

    assertThat(bench.run().table()).contains("With the column hosts.up", "slowest lookup, ms");
  }

  @Test
  void reportComparesRoundByRoundAndListsTheViewAlone() {
    List<RoutingReport.Sample> samples =
        List.of(
            sample("Verdigris", 1),
            sample("old", 4),
            sample("old", 6),
            sample("Verdigris", 3),
            sample(RoutingReport.WITH_VIEW, 7));

    String table = new RoutingReport(ReportHeader.begin("routing"), FLEET, samples).table();

    assertThat(
            table
                .lines()
                .filter(line -> line.startsWith("first"))
                .map(line -> line.replaceAll(" +", " ")))
        .containsExactly("first rows, s 2 (1-3) 5 (4-6) 0.38 (0.25-0.50)", "first rows, s 7");
  }

  private static RoutingReport.Sample sample(String product, double seconds) {
    return new RoutingReport.Sample(product, Map.of("first rows, s", seconds));
  }
}
