package dev.verdigris.bench.accuracy;

import dev.verdigris.bench.harness.ReportHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/// The results of a run, as a table or as JSON.
public final class AccuracyReport {
  /// @param failure why scores are missing; null if the run completed
  record Result(
      Product product, String version, Map<Fault, Score> scores, @Nullable String failure) {
    Score total() {
      return scores.entrySet().stream()
          .filter(entry -> entry.getKey().isInTotal())
          .map(Map.Entry::getValue)
          .reduce(Score.ZERO, Score::plus);
    }
  }

  private record Row(String title, Function<Result, @Nullable Score> score) {}

  private final ReportHeader header;
  private final List<Result> results;
  private final List<Row> rows = new ArrayList<>();

  AccuracyReport(ReportHeader header, List<Fault> faults, List<Result> results) {
    this.header = header;
    this.results = List.copyOf(results);
    faults.forEach(fault -> rows.add(new Row(fault.title, result -> result.scores().get(fault))));
    rows.add(
        (int) faults.stream().filter(Fault::isInTotal).count(),
        new Row("total", result -> result.failure() == null ? result.total() : null));
  }

  public boolean isComplete() {
    return results.stream().allMatch(result -> result.failure() == null);
  }

  public String table() {
    return "Instance-seconds of wrong DNS answers per asking host. The run took %d s.\n\n"
            .formatted(header.elapsed().toSeconds())
        + line("", result -> result.version() + (result.failure() == null ? "" : " FAILED"))
        + String.join(
            "",
            rows.stream()
                .map(row -> line(row.title(), result -> format(row.score().apply(result))))
                .toList());
  }

  private String line(String title, Function<Result, String> cell) {
    var line = new StringBuilder("%-44s".formatted(title));
    results.forEach(result -> line.append("  %-34s".formatted(cell.apply(result))));
    return line.toString().stripTrailing() + "\n";
  }

  static String format(@Nullable Score score) {
    return score == null
        ? ""
        : String.format(
            Locale.ROOT,
            "%5.1f (%.1f missing, %.1f dead)",
            score.missing() + score.dead(),
            score.missing(),
            score.dead());
  }

  public String json() {
    return header.json(
        json -> {
          json.writeArrayPropertyStart("products");
          for (Result result : results) {
            json.writeStartObject();
            json.writeStringProperty("name", result.product().title);
            json.writeStringProperty("version", result.version());
            if (result.failure() != null) {
              json.writeStringProperty("failure", result.failure());
            }
            json.writeEndObject();
          }
          json.writeEndArray();
          json.writeArrayPropertyStart("results");
          rows.forEach(row -> write(json, row));
          json.writeEndArray();
        });
  }

  private void write(JsonGenerator json, Row row) {
    json.writeStartObject();
    json.writeStringProperty("name", row.title());
    for (Result result : results) {
      Score score = row.score().apply(result);
      if (score != null) {
        json.writeObjectPropertyStart(result.product().title);
        json.writeNumberProperty("missing", score.missing());
        json.writeNumberProperty("dead", score.dead());
        json.writeEndObject();
      }
    }
    json.writeEndObject();
  }
}
