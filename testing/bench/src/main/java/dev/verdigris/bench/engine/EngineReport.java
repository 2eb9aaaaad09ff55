package dev.verdigris.bench.engine;

import dev.verdigris.bench.harness.Json;
import dev.verdigris.bench.harness.Machine;
import dev.verdigris.bench.harness.Report;
import dev.verdigris.bench.harness.ReportHeader;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The results of an engine run, as a table or as JSON.
public final class EngineReport implements Report {
  private final EngineSettings settings;
  private final ReportHeader reportHeader;
  private final List<Result> results;

  EngineReport(EngineSettings settings, ReportHeader reportHeader, List<Result> results) {
    this.settings = settings;
    this.reportHeader = reportHeader;
    this.results = List.copyOf(results);
  }

  /// Returns a table with one row per benchmark. Ratios are replicated to plain, shown as the
  /// median and range over the rounds. Rates are per CPU second.
  @Override
  public String table() {
    Machine machine = reportHeader.machine();
    var text =
        new StringBuilder(
            "%s, SQLite %s, scale %s, median of %d rounds\n\n"
                .formatted(
                    machine.summary(),
                    machine.sqlite(),
                    settings.scale().factor(),
                    settings.rounds()));
    text.append(
        String.format(
            Locale.ROOT,
            "%-20s %12s %12s %6s %-13s %7s %14s  %s%n",
            "benchmark",
            "plain",
            "replicated",
            "ratio",
            "",
            "goal",
            "replicated/s",
            "met"));
    results.forEach(result -> text.append(line(result)).append('\n'));
    return text.toString();
  }

  static String line(Result result) {
    Benchmark benchmark = result.benchmark();
    RoundStats plain = result.plain();
    RoundStats ratio = result.ratio();
    Boolean met = result.isMet();
    return String.format(
        Locale.ROOT,
        "%-20s %12s %12s %6s %-13s %7s %14s  %s",
        benchmark.name(),
        plain == null ? "" : amount(benchmark.quantity(), plain),
        amount(benchmark.quantity(), result.replicated()),
        ratio == null ? "" : String.format(Locale.ROOT, "%.2f", ratio.median()),
        ratio == null ? "" : String.format(Locale.ROOT, "(%.2f-%.2f)", ratio.min(), ratio.max()),
        goal(benchmark.goal()),
        benchmark.quantity() == Quantity.CPU_NANOS
            ? String.format(Locale.ROOT, "%,.0f", result.rate(result.replicated()))
            : "",
        met == null ? "" : met ? "yes" : "NO");
  }

  private static String amount(Quantity measure, RoundStats stats) {
    return switch (measure) {
      case CPU_NANOS -> String.format(Locale.ROOT, "%.1f ms", stats.median() / 1e6);
      case BYTES -> String.format(Locale.ROOT, "%.1f MB", stats.median() / 1e6);
    };
  }

  private static String goal(Goal goal) {
    String ratio = goal.ratioMax() == null ? "" : "<=" + goal.ratioMax();
    Double rate = goal.rateMin();
    return rate == null
        ? ratio
        : (ratio + " >=" + String.format(Locale.ROOT, "%.1fM", rate / 1e6)).strip();
  }

  @Override
  public String json() {
    return reportHeader.json(
        "settings",
        Json.object("rounds", settings.rounds(), "scale", settings.scale().factor()),
        "results",
        results.stream().map(EngineReport::toJson).toList());
  }

  private static Map<String, Object> toJson(Result result) {
    Benchmark benchmark = result.benchmark();
    RoundStats plain = result.plain();
    RoundStats ratio = result.ratio();
    Map<String, Object> json =
        Json.object(
            "work",
            benchmark.name(),
            "description",
            benchmark.description(),
            "table",
            benchmark.table().ddl(),
            "measure",
            benchmark.quantity().unit,
            "operations",
            result.operations(),
            "unit",
            benchmark.unit(),
            "plain",
            plain == null ? null : toJson(result, plain),
            "ours",
            toJson(result, result.replicated()));
    if (ratio != null) {
      json.putAll(
          Json.object("ratio", ratio.median(), "ratio_min", ratio.min(), "ratio_max", ratio.max()));
    }
    Goal goal = benchmark.goal();
    json.putAll(
        Json.object(
            "goal_ratio_max",
            goal.ratioMax(),
            "goal_rate_min",
            goal.rateMin(),
            "met",
            result.isMet()));
    return json;
  }

  private static Map<String, Object> toJson(Result result, RoundStats stats) {
    Map<String, Object> json =
        Json.object(
            "median", (long) stats.median(), "min", (long) stats.min(), "max", (long) stats.max());
    if (result.benchmark().quantity() == Quantity.CPU_NANOS) {
      json.put("per_cpu_second", Math.round(result.rate(stats)));
    }
    return json;
  }
}
