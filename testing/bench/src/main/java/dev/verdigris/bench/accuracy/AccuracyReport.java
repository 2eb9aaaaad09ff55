package dev.verdigris.bench.accuracy;

import dev.verdigris.bench.harness.Json;
import dev.verdigris.bench.harness.Report;
import dev.verdigris.bench.harness.ReportHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The results of a run, as a table or as JSON.
public final class AccuracyReport implements Report {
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

  @Override
  public boolean isComplete() {
    return results.stream().allMatch(result -> result.failure() == null);
  }

  @Override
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

  @Override
  public String json() {
    return header.json(
        "products",
        results.stream().map(AccuracyReport::toJson).toList(),
        "results",
        rows.stream().map(this::toJson).toList());
  }

  private static Map<String, Object> toJson(Result result) {
    return Json.object(
        "name", result.product().title, "version", result.version(), "failure", result.failure());
  }

  private Map<String, Object> toJson(Row row) {
    Map<String, Object> json = Json.object("name", row.title());
    for (Result result : results) {
      Score score = row.score().apply(result);
      if (score != null) {
        json.put(
            result.product().title, Json.object("missing", score.missing(), "dead", score.dead()));
      }
    }
    return json;
  }
}
