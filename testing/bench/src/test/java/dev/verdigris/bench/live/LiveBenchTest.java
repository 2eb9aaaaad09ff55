package dev.verdigris.bench.live;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.bench.harness.Scale;
import dev.verdigris.bench.harness.Scenario;
import dev.verdigris.bench.harness.ScenarioReport;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class LiveBenchTest {
  @Test
  void smallRunReportsEveryScenario() throws Exception {
    List<Scenario> scenarios = LiveBench.scenarios(new Scale(0.002));
    String table = ScenarioReport.run("live", Map.of(), scenarios, _ -> {}).table();
    assertThat(table)
        .contains(scenarios.stream().map(Scenario::name).toList())
        .contains("commit to event p99", "heap per query", "idle query on orders");
  }
}
