package dev.verdigris.bench.accuracy;

import dev.verdigris.bench.harness.Json;
import dev.verdigris.bench.harness.Report;
import dev.verdigris.bench.harness.ReportHeader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The results of a run, as a table or as JSON.
public final class AccuracyReport implements Report {
  /// The summary lists each fault in which Verdigris is worse by more than this.
  private static final int TOLERANCE_SECONDS = 2;

  /// @param version the first line that the program prints for `--version`
  /// @param failure why scores are missing; null if the run completed
  record Result(
      Product product, String version, Map<Fault, Score> scores, @Nullable String failure) {
    /// Adds the result of another testbed of the same product.
    Result plus(Result other) {
      var all = new HashMap<>(scores);
      all.putAll(other.scores);
      return new Result(product, version, all, failure == null ? other.failure : failure);
    }

    /// Returns null unless every one of `faults` that applies to the product has a score.
    @Nullable Score sum(List<Fault> faults) {
      List<Fault> applicable = faults.stream().filter(each -> each.appliesTo(product)).toList();
      return scores.keySet().containsAll(applicable)
          ? applicable.stream().map(scores::get).reduce(Score::plus).orElse(null)
          : null;
    }

    String label() {
      return product.label(version);
    }
  }

  private record Row(String title, List<Fault> faults) {}

  private final ReportHeader header;
  private final List<List<Fault>> plans;
  private final List<Result> results;
  private final List<Fault> faults;
  private final List<Row> rows;
  private final List<Row> totals = new ArrayList<>();

  /// @param plans the faults of each testbed
  /// @param results one for each product, in the order of [Product]
  AccuracyReport(ReportHeader header, List<List<Fault>> plans, List<Result> results) {
    this.header = header;
    this.plans = List.copyOf(plans);
    this.results = List.copyOf(results);
    faults = plans.stream().flatMap(List::stream).sorted().toList();
    rows = faults.stream().map(fault -> new Row(fault.title, List.of(fault))).toList();
    for (Group group : faults.stream().map(fault -> fault.group).distinct().toList()) {
      totals.add(new Row(group.title, faults.stream().filter(f -> f.group == group).toList()));
    }
    totals.add(new Row("total", faults));
  }

  @Override
  public boolean isComplete() {
    return results.stream().allMatch(result -> result.failure() == null);
  }

  @Override
  public String table() {
    return String.join(
        "\n",
        "Instance-seconds of wrong DNS answers per asking host. The run took %d s. Testbeds per product: %d.\n"
            .formatted(header.elapsed().toSeconds(), plans.size()),
        line("", result -> result.label() + (result.failure() == null ? "" : " FAILED"))
            + lines(rows),
        lines(totals),
        summary().stream().map(line -> line + "\n").collect(Collectors.joining()));
  }

  private String lines(List<Row> section) {
    return section.stream()
        .map(row -> line(row.title(), result -> format(result.sum(row.faults()))))
        .collect(Collectors.joining());
  }

  private String line(String title, Function<Result, String> cell) {
    var line = new StringBuilder("%-60s".formatted(title));
    results.forEach(result -> line.append("  %-34s".formatted(cell.apply(result))));
    return line.toString().stripTrailing() + "\n";
  }

  static String format(@Nullable Score score) {
    return score == null
        ? ""
        : String.format(
            Locale.ROOT,
            "%5.1f (%.1f missing, %.1f dead)",
            score.wrong(),
            score.missing(),
            score.dead());
  }

  /// Compares Verdigris with a table and with Consul. It has no lines unless the run is complete.
  private List<String> summary() {
    Result verdigris = results.getFirst();
    var lines = new ArrayList<String>();
    if (verdigris.product() == Product.VERDIGRIS && isComplete()) {
      for (Result other : results) {
        switch (other.product()) {
          case TABLE -> lines.addAll(worseFaults(other, verdigris));
          case CONSUL -> {
            lines.add(compareTotals(verdigris, other));
            lines.addAll(worseFaults(verdigris, other));
          }
          case VERDIGRIS, BASELINE -> {}
        }
      }
    }
    return lines;
  }

  private String compareTotals(Result verdigris, Result consul) {
    double total = Objects.requireNonNullElse(verdigris.sum(faults), Score.ZERO).wrong();
    double baseline = Objects.requireNonNullElse(consul.sum(faults), Score.ZERO).wrong();
    return String.format(
            Locale.ROOT,
            "Total of %d faults: %.1f for Verdigris, and %.1f for %s.",
            faults.size(),
            total,
            baseline,
            consul.label())
        + (baseline > 0 ? String.format(Locale.ROOT, " The ratio is %.2f.", total / baseline) : "");
  }

  private List<String> worseFaults(Result subject, Result reference) {
    String name = subject.product().title;
    var lines = new ArrayList<String>();
    for (Fault fault : faults) {
      Score score = subject.scores().get(fault);
      Score other = reference.scores().get(fault);
      if (score != null && other != null && score.wrong() - other.wrong() > TOLERANCE_SECONDS) {
        lines.add(
            String.format(
                Locale.ROOT,
                "%s is %.1f s worse: %s.",
                name,
                score.wrong() - other.wrong(),
                fault.title));
      }
    }
    if (lines.isEmpty()) {
      lines.add("In no fault is " + name + " more than " + TOLERANCE_SECONDS + " s worse.");
    }
    return lines;
  }

  @Override
  public String json() {
    return header.json(
        "testbeds",
        plans.stream().map(plan -> plan.stream().map(Fault::name).toList()).toList(),
        "products",
        results.stream().map(AccuracyReport::toJson).toList(),
        "summary",
        summary(),
        "results",
        rows.stream().map(this::toJson).toList(),
        "totals",
        totals.stream().map(this::toJson).toList());
  }

  private static Map<String, Object> toJson(Result result) {
    return Json.object(
        "name",
        result.product().title,
        "version",
        result.version(),
        "label",
        result.label(),
        "failure",
        result.failure());
  }

  private Map<String, Object> toJson(Row row) {
    Map<String, Object> json = Json.object("name", row.title());
    for (Result result : results) {
      Score score = result.sum(row.faults());
      if (score != null) {
        json.put(
            result.product().title, Json.object("missing", score.missing(), "dead", score.dead()));
      }
    }
    return json;
  }
}
