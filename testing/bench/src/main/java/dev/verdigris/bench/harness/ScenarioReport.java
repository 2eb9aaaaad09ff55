package dev.verdigris.bench.harness;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import tools.jackson.core.JsonGenerator;

/// The results of a scenario run, as a table or as JSON.
public final class ScenarioReport {
  /// The result of one scenario.
  public record Result(String scenario, String description, List<Measurement> measurements) {
    /// Runs a scenario.
    ///
    /// @param progress receives progress messages
    public static Result of(Scenario scenario, Consumer<String> progress)
        throws IOException, InterruptedException {
      return new Result(scenario.name(), scenario.description(), scenario.run(progress));
    }
  }

  private final double scale;
  private final ReportHeader reportHeader;
  private final List<Result> results;
  private final Consumer<JsonGenerator> settings;

  /// Creates the report.
  ///
  /// @param settings writes additional properties of the JSON `settings` object
  public ScenarioReport(
      double scale,
      ReportHeader reportHeader,
      List<Result> results,
      Consumer<JsonGenerator> settings) {
    this.scale = scale;
    this.reportHeader = reportHeader;
    this.results = List.copyOf(results);
    this.settings = settings;
  }

  /// Returns a table with one block per scenario and one line per measurement.
  public String table() {
    Machine machine = reportHeader.machine();
    var text = new StringBuilder();
    text.append(machine.processors())
        .append(" x ")
        .append(machine.processor())
        .append(", ")
        .append(machine.java())
        .append(", scale ")
        .append(scale)
        .append('\n');
    for (Result result : results) {
      text.append('\n')
          .append(result.scenario())
          .append(": ")
          .append(result.description())
          .append('\n');
      result.measurements().forEach(measurement -> text.append(line(measurement)).append('\n'));
    }
    return text.toString();
  }

  private static String line(Measurement measurement) {
    Boolean met = measurement.isMet();
    String goal =
        met == null
            ? ""
            : String.format(
                Locale.ROOT, "  goal %s: %s", measurement.max(), met ? "met" : "MISSED");
    return String.format(
            Locale.ROOT,
            "  %-50s %12.2f %-3s%s",
            measurement.name(),
            measurement.value(),
            measurement.unit(),
            goal)
        .stripTrailing();
  }

  /// Returns a JSON object with the date, machine, settings and results.
  public String json() {
    return reportHeader.json(
        json -> {
          json.writeName("settings");
          json.writeStartObject();
          json.writeNumberProperty("scale", scale);
          settings.accept(json);
          json.writeEndObject();
          json.writeName("results");
          json.writeStartArray();
          results.forEach(result -> write(json, result));
          json.writeEndArray();
        });
  }

  private static void write(JsonGenerator json, Result result) {
    json.writeStartObject();
    json.writeStringProperty("scenario", result.scenario());
    json.writeStringProperty("description", result.description());
    json.writeName("figures");
    json.writeStartArray();
    for (Measurement measurement : result.measurements()) {
      json.writeStartObject();
      json.writeStringProperty("name", measurement.name());
      json.writeNumberProperty("value", measurement.value());
      json.writeStringProperty("unit", measurement.unit());
      Double max = measurement.max();
      if (max != null) {
        json.writeNumberProperty("goal_max", max);
        json.writeBooleanProperty("met", measurement.value() <= max);
      }
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeEndObject();
  }
}
