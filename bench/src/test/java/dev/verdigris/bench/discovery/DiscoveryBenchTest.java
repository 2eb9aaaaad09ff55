package dev.verdigris.bench.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.bench.harness.Agent;
import dev.verdigris.bench.harness.Cluster;
import dev.verdigris.bench.harness.ProductSandbox;
import dev.verdigris.bench.harness.Row;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiscoveryBenchTest {
  private static final Duration WINDOW = Duration.ofMillis(20);

  @Test
  @Tag("long")
  void lookupsCountOnlyCorrectAnswers(@TempDir Path programs)
      throws IOException, InterruptedException {
    try (var sandbox = new ProductSandbox(programs, _ -> {})) {
      Cluster cluster = Products.startVerdigris(sandbox, "node", 1);
      Agent agent = cluster.agents().getFirst();
      var service = new Service("web", 0, 3);
      service.registerWith(cluster);
      var lookups = new Lookups(agent, List.of(service));
      assertThat(lookups.dns(WINDOW).perSecond()).isPositive();
      assertThat(lookups.http(WINDOW).perSecond()).isPositive();

      agent.put("/v1/agent/check/fail/service:" + service.id(2), "");
      new Service("web", 0, 2).awaitListedBy(agent);
      assertThatThrownBy(() -> lookups.dns(WINDOW)).hasMessageContaining("wrong DNS answer");
      assertThatThrownBy(() -> lookups.http(WINDOW)).hasMessageContaining("wrong answer");
    }
  }

  @Test
  void targetAppliesToTheMedianOfThePerRoundRatios() {
    List<Double> values = List.of(10.0, 40.0, 90.0);
    List<Double> baseline = List.of(1.0, 20.0, 30.0);
    assertThat(new Row("a", values, baseline, Row.Target.ratioAtLeast(3)).line())
        .containsSubsequence("40 (10-90)", "20 (1-30)", "3 (2-10)", "ratio >= 3: met");
    assertThat(new Row("a", values, baseline, Row.Target.ratioAtMost(2)).isMissed()).isTrue();
    assertThat(new Row("a", values, baseline, Row.Target.valueAtMost(39)).isMissed()).isTrue();
  }

  @Test
  void turnsAlternateWhichProductRunsFirst() throws IOException, InterruptedException {
    var order = new StringBuilder();
    Turns<Integer> turns =
        Turns.measure(
            new DiscoverySettings(Set.of(), 3, 1, 1_000, null),
            _ -> order.append('V').length(),
            _ -> order.append('C').length());
    assertThat(order).hasToString("VCCVVC");
    assertThat(turns.subject()).containsExactly(1, 4, 5);
  }
}
