package dev.verdigris.bench.discovery;

import dev.verdigris.bench.harness.Machine;
import dev.verdigris.bench.harness.ReportHeader;
import dev.verdigris.bench.harness.Rounds;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/// The results of a run, as a table or as JSON.
public final class DiscoveryReport {
  /// The outcome of one workload.
  ///
  /// @param baseline what the rows compare Verdigris with
  /// @param failure why there are no rows; null if the workload completed
  record Result(Workload workload, String baseline, List<Row> rows, @Nullable String failure) {}

  private static final String LINE = "%-46s %26s %24s %20s  %s";

  private final ReportHeader header;
  private final DiscoverySettings settings;
  private final List<Result> results;

  DiscoveryReport(ReportHeader header, DiscoverySettings settings, List<Result> results) {
    this.header = header;
    this.settings = settings;
    this.results = List.copyOf(results);
  }

  /// Returns whether every workload completed, whether or not it met its targets.
  public boolean isComplete() {
    return results.stream().allMatch(result -> result.failure() == null);
  }

  public String table() {
    Machine machine = header.machine();
    var lines = new ArrayList<String>();
    lines.add(
        String.format(
            Locale.ROOT,
            "%d x %s, load %.1f, scale %s, %d s. Median (range) of %d rounds.",
            machine.processors(),
            machine.processor(),
            machine.load(),
            settings.scale(),
            header.elapsed().toSeconds(),
            settings.rounds()));
    String baseline = "";
    for (Result result : results) {
      if (!result.baseline().equals(baseline)) {
        baseline = result.baseline();
        lines.add("\n" + LINE.formatted("", "Verdigris", baseline, "ratio", "target"));
      }
      if (result.failure() != null) {
        lines.add(result.workload().label() + " FAILED: " + result.failure());
      }
      result.rows().forEach(row -> lines.add(line(row)));
    }
    return String.join("\n", lines) + "\n";
  }

  static String line(Row row) {
    Row.Target target = row.target();
    return LINE.formatted(
            row.name(),
            Rounds.summary(row.values()),
            Rounds.summary(row.baseline()),
            Rounds.summary(row.ratios()),
            target == null ? "" : target.text() + (row.isMissed() ? ": MISSED" : ": met"))
        .stripTrailing();
  }

  public String json() {
    return header.json(
        json -> {
          json.writeNumberProperty("scale", settings.scale());
          json.writeName("results");
          json.writeStartArray();
          results.forEach(result -> write(json, result));
          json.writeEndArray();
        });
  }

  private static void write(JsonGenerator json, Result result) {
    json.writeStartObject();
    json.writeStringProperty("workload", result.workload().label());
    json.writeStringProperty("baseline", result.baseline());
    if (result.failure() != null) {
      json.writeStringProperty("failure", result.failure());
    }
    json.writeName("figures");
    json.writeStartArray();
    for (Row row : result.rows()) {
      json.writeStartObject();
      json.writeStringProperty("name", row.name().strip());
      write(json, "rounds", row.values());
      write(json, "baseline_rounds", row.baseline());
      Row.Target target = row.target();
      if (target != null) {
        json.writeStringProperty("target", target.text());
        json.writeBooleanProperty("met", !row.isMissed());
      }
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  private static void write(JsonGenerator json, String name, List<Double> rounds) {
    json.writeName(name);
    json.writeStartArray();
    rounds.forEach(json::writeNumber);
    json.writeEndArray();
  }
}
