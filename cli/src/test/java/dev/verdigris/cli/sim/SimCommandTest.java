package dev.verdigris.cli.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.cli.Cli;
import dev.verdigris.json.JsonTrees;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the options and reports of `verdigris sim` with clusters of a few nodes.
class SimCommandTest {
  private static String run(String options) {
    var cli = new Cli();
    assertThat(cli.execute(("sim " + options).split(" "))).as(cli.err()).isZero();
    return cli.out();
  }

  /// Returns the JSON report without its only field that depends on the machine.
  private static Map<Object, Object> report(String options) {
    Map<Object, Object> report =
        object(JsonTrees.parseFirst(run(options + " --json").getBytes(UTF_8)));
    assertThat(report.remove("processor_ms")).isNotNull();
    return report;
  }

  private static Map<Object, Object> object(@Nullable Object json) {
    return new HashMap<>((Map<?, ?>) Objects.requireNonNull(json));
  }

  @Test
  void sameSeedGivesTheSameReport() {
    String options = "--nodes 6 --loss 0.05 --seed ";
    Map<Object, Object> report = report(options + 7);

    assertThat(report).isEqualTo(report(options + 7));
    assertThat(report.get("node_ms")).isNotEqualTo(report(options + 8).get("node_ms"));
  }

  @Test
  void reportRepeatsTheOptionsAndCountsEachDelivery() {
    Map<Object, Object> report = report("--nodes 5 --map glomers --messages 3 --rows 2 --rate 10");

    assertThat(report)
        .containsAllEntriesOf(
            Map.of("nodes", 5L, "map", "glomers", "transactions", 3L, "rows", 2L, "rate", 10.0))
        .containsEntry("delivered_share", 1.0)
        .doesNotContainKey("against");
    assertThat(object(report.get("all_nodes_ms"))).containsEntry("count", 3L);
    Map<Object, Object> eachNode = object(report.get("node_ms"));
    assertThat(eachNode).containsEntry("count", 3L * 4);
    assertThat((Double) eachNode.get("p50")).as("a hop takes 100 ms").isBetween(100.0, 410.0);
  }

  @Test
  void histogramsCountEachDeliveryAndEachTransaction() {
    String text = run("--nodes 4 --histogram");
    String[] parts = text.split("each node, ms\n|all nodes, ms\n");

    assertThat(parts[0])
        .startsWith("4 nodes, ours, geo19")
        .contains("seed 1\n4 transactions")
        .containsPattern("delivered to live nodes +100[.,]0 %")
        .containsPattern("each node, commit to applied +p50 \\d+, p99 \\d+, max \\d+ ms");
    assertThat(total(parts[1])).isEqualTo(4 * 3);
    assertThat(total(parts[2])).isEqualTo(4);
  }

  private static int total(String bars) {
    return bars.lines().mapToInt(bar -> Integer.parseInt(bar.strip().split(" +")[1])).sum();
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void crashScenarioIsComparedWithARunWithoutCrashes() {
    String options = "--scenario crash --nodes 10 --duration 15";
    Map<Object, Object> report = report(options);

    assertThat(object(report.get("crash_detected_first_s"))).containsEntry("count", 2L);
    assertThat(object(object(report.get("against")).get("crash_detected_first_s")))
        .isEqualTo(Map.of("count", 0L));
    assertThat(run(options + " --rejoin 1"))
        .containsSubsequence(
            "crash detected by all", "recovered after", "compared with the same run without");
  }

  @Test
  void falseAlarmsScenarioIsComparedWithPlainSwim() {
    assertThat(run("--scenario false-alarms --nodes 10 --duration 5"))
        .containsPattern("each node, commit to applied +none")
        .containsSubsequence(
            "healthy nodes declared down", "compared with plain SWIM", "healthy nodes declared");
  }

  @ParameterizedTest
  @CsvSource({
    "--nodes 1, nodes",
    "--nodes 10001, nodes",
    "--nodes 2 --loss 1.5, loss",
    "--nodes 2 --rate 0, rate",
    "--nodes 2 --crash -0.1, crash",
    "--nodes 2 --faults altered_rows, ALTERED_ROWS",
    "--scenario calm, STEADY"
  })
  void invalidOptionIsAUsageError(String options, String cause) {
    var cli = new Cli();

    assertThat(cli.execute(("sim " + options).split(" "))).as(cli.err()).isEqualTo(2);
    assertThat(cli.err().lines().findFirst().orElseThrow()).contains(cause);
    assertThat(cli.out()).isEmpty();
  }
}
