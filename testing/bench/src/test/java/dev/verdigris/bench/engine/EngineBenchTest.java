package dev.verdigris.bench.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.bench.harness.Scale;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

class EngineBenchTest {
  @TempDir private Path directory;

  @Test
  @Tag("long")
  void everyBenchmarkRunsAndAppearsInJson() throws IOException {
    var progress = new ArrayList<String>();
    EngineReport report =
        EngineBench.run(
            new EngineSettings(List.of(), 2, new Scale(0.0003), directory), progress::add);

    var results = new ArrayList<Map<String, Object>>();
    Map<String, Object> json = parse(report.json(), results);
    assertThat(json).containsEntry("bench", "engine").containsKeys("date", "seconds");
    assertThat(report.json()).contains("\"sqlite\":\"3.", "\"processors\":");
    assertThat(results)
        .extracting(result -> result.get("work"))
        .containsExactlyElementsOf(EngineBench.names());
    assertThat(progress).hasSameSizeAs(results);
    for (Map<String, Object> result : results) {
      assertThat(number(result, "operations")).isPositive();
      assertThat(number(result, "ours.min"))
          .isPositive()
          .isLessThanOrEqualTo(number(result, "ours.median"));
      if (result.containsKey("plain.median")) {
        assertThat(number(result, "ratio"))
            .isBetween(number(result, "ratio_min"), number(result, "ratio_max"));
      }
      if (result.containsKey("goal_ratio_max") && !result.containsKey("goal_rate_min")) {
        assertThat(result)
            .containsEntry("met", number(result, "ratio") <= number(result, "goal_ratio_max"));
      }
      assertThat(report.table()).contains((String) result.get("work"));
    }
  }

  @Test
  void variantsAreComparedWithinEachRound() {
    List<Round> roundsWithSlowdown =
        List.of(new Round(10L, 20L), new Round(10L, 22L), new Round(100L, 240L));
    Result result = Result.of(new FileSize(Table.CORROSION), 1, roundsWithSlowdown);
    assertThat(result.ratio()).isEqualTo(new RoundStats(2.2, 2, 2.4));
  }

  @Test
  void runDeletesItsTemporaryFiles() throws IOException {
    EngineBench.run(new EngineSettings(List.of("file*"), 1, new Scale(0.0003), directory), _ -> {});
    try (var left = Files.list(directory)) {
      assertThat(left).isEmpty();
    }
  }

  @Test
  @Tag("long")
  void runsOnlySelectedBenchmarks() throws IOException {
    var settings = new EngineSettings(List.of("delete", "file*"), 1, new Scale(0.0003), directory);
    var results = new ArrayList<Map<String, Object>>();
    parse(EngineBench.run(settings, _ -> {}).json(), results);
    assertThat(results)
        .extracting(result -> result.get("work"))
        .containsExactly("delete", "file", "file-rowid");
    assertThatThrownBy(() -> new EngineSettings(List.of("nonesuch"), 1, new Scale(1), directory))
        .hasMessageContaining("nonesuch");
  }

  @Test
  void loadedReplicaHasRowsAndLocalVersions() {
    try (var databases = new DatabaseFactory(directory, new Scale(0.001));
        ReplicaDatabase replica = databases.replicaLoaded(Table.CORROSION);
        PlainDatabase plain = databases.plainLoaded(Table.CORROSION)) {
      assertThat(count(replica, Table.NAME)).isEqualTo(1000).isEqualTo(count(plain, Table.NAME));
      assertThat(replica.replica().versionVector().get(ReplicaDatabase.OWNER)).isNotNull();
    }
  }

  private static long count(Database database, String table) {
    var count = new long[1];
    database.transact(
        session -> {
          try (var row = session.prepare("SELECT count(*) FROM " + table)) {
            row.step();
            count[0] = row.columnLong(0);
          }
        });
    return count[0];
  }

  private static double number(Map<String, Object> result, String name) {
    return (Double) Objects.requireNonNull(result.get(name), name);
  }

  /// Returns the top-level values and adds each result to `results`, joining nested property names
  /// with dots.
  private static Map<String, Object> parse(String text, List<Map<String, Object>> results) {
    Map<String, Object> top = new LinkedHashMap<>();
    try (JsonParser json = new JsonFactory().createParser(ObjectReadContext.empty(), text)) {
      json.nextToken();
      readObject(json, "", top, results);
    }
    return top;
  }

  private static void readObject(
      JsonParser json, String prefix, Map<String, Object> into, List<Map<String, Object>> results) {
    while (json.nextToken() != JsonToken.END_OBJECT) {
      String name = prefix + json.currentName();
      switch (json.nextToken()) {
        case START_OBJECT -> readObject(json, name + ".", into, results);
        case START_ARRAY -> {
          while (json.nextToken() != JsonToken.END_ARRAY) {
            Map<String, Object> element = new LinkedHashMap<>();
            readObject(json, "", element, results);
            results.add(element);
          }
        }
        case VALUE_STRING -> into.put(name, json.getString());
        case VALUE_TRUE, VALUE_FALSE -> into.put(name, json.getBooleanValue());
        case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> into.put(name, json.getDoubleValue());
        default -> throw new AssertionError("unexpected JSON at " + name);
      }
    }
  }
}
