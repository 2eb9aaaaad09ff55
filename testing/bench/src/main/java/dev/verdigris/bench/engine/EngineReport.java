package dev.verdigris.bench.engine;

import dev.verdigris.bench.harness.Machine;
import dev.verdigris.bench.harness.ReportHeader;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/// The results of an engine run, as a table or as JSON.
public final class EngineReport {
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
  public String table() {
    Machine machine = reportHeader.machine();
    var text = new StringBuilder();
    text.append(machine.processors())
        .append(" x ")
        .append(machine.processor())
        .append(", ")
        .append(machine.java())
        .append(", SQLite ")
        .append(machine.sqlite())
        .append(", scale ")
        .append(settings.scale())
        .append(", median of ")
        .append(settings.rounds())
        .append(" rounds\n\n");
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

  /// Returns a JSON object with the date, machine, settings and results.
  public String json() {
    return reportHeader.json(
        json -> {
          json.writeName("settings");
          json.writeStartObject();
          json.writeNumberProperty("rounds", settings.rounds());
          json.writeNumberProperty("scale", settings.scale());
          json.writeEndObject();
          json.writeName("results");
          json.writeStartArray();
          results.forEach(result -> write(json, result));
          json.writeEndArray();
        });
  }

  private static void write(JsonGenerator json, Result result) {
    Benchmark benchmark = result.benchmark();
    json.writeStartObject();
    json.writeStringProperty("work", benchmark.name());
    json.writeStringProperty("description", benchmark.description());
    json.writeStringProperty("table", benchmark.table().ddl());
    json.writeStringProperty("measure", benchmark.quantity().unit);
    json.writeNumberProperty("operations", result.operations());
    json.writeStringProperty("unit", benchmark.unit());
    if (result.plain() != null) {
      write(json, "plain", benchmark.quantity(), result, result.plain());
    }
    write(json, "ours", benchmark.quantity(), result, result.replicated());
    if (result.ratio() != null) {
      json.writeNumberProperty("ratio", result.ratio().median());
      json.writeNumberProperty("ratio_min", result.ratio().min());
      json.writeNumberProperty("ratio_max", result.ratio().max());
    }
    number(json, "goal_ratio_max", benchmark.goal().ratioMax());
    number(json, "goal_rate_min", benchmark.goal().rateMin());
    Boolean met = result.isMet();
    if (met != null) {
      json.writeBooleanProperty("met", met);
    }
    json.writeEndObject();
  }

  private static void write(
      JsonGenerator json, String name, Quantity measure, Result result, RoundStats stats) {
    json.writeName(name);
    json.writeStartObject();
    json.writeNumberProperty("median", (long) stats.median());
    json.writeNumberProperty("min", (long) stats.min());
    json.writeNumberProperty("max", (long) stats.max());
    if (measure == Quantity.CPU_NANOS) {
      json.writeNumberProperty("per_cpu_second", Math.round(result.rate(stats)));
    }
    json.writeEndObject();
  }

  private static void number(JsonGenerator json, String name, @Nullable Double value) {
    if (value != null) {
      json.writeNumberProperty(name, value);
    }
  }
}
