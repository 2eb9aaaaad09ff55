package dev.verdigris.bench.scenario;

import dev.verdigris.bench.engine.Machine;
import dev.verdigris.bench.engine.ReportHeader;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import tools.jackson.core.JsonGenerator;

/// All figures of one run, for machines and for people.
public final class ScenarioReport {
  /// What came out of a scenario.
  public record Result(String scenario, String description, List<Figure> figures) {
    /// Runs it.
    ///
    /// @param progress told in a line what goes on
    public static Result of(Scenario scenario, Consumer<String> progress)
        throws IOException, InterruptedException {
      return new Result(scenario.name(), scenario.description(), scenario.run(progress));
    }
  }

  private final double scale;
  private final ReportHeader envelope;
  private final List<Result> results;
  private final Consumer<JsonGenerator> settings;

  /// @param settings writes more members of the object that says how it was measured
  public ScenarioReport(
      double scale, ReportHeader envelope, List<Result> results, Consumer<JsonGenerator> settings) {
    this.scale = scale;
    this.envelope = envelope;
    this.results = List.copyOf(results);
    this.settings = settings;
  }

  /// A block per scenario, a line per figure.
  public String table() {
    Machine machine = envelope.machine();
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
      result.figures().forEach(figure -> text.append(line(figure)).append('\n'));
    }
    return text.toString();
  }

  private static String line(Figure figure) {
    Boolean met = figure.isMet();
    String goal =
        met == null
            ? ""
            : String.format(Locale.ROOT, "  goal %s: %s", figure.max(), met ? "met" : "MISSED");
    return String.format(
            Locale.ROOT,
            "  %-50s %12.2f %-3s%s",
            figure.name(),
            figure.value(),
            figure.unit(),
            goal)
        .stripTrailing();
  }

  /// One object: when, where, how, and a list of results.
  public String json() {
    return envelope.json(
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
    for (Figure figure : result.figures()) {
      json.writeStartObject();
      json.writeStringProperty("name", figure.name());
      json.writeNumberProperty("value", figure.value());
      json.writeStringProperty("unit", figure.unit());
      Double max = figure.max();
      if (max != null) {
        json.writeNumberProperty("goal_max", max);
        json.writeBooleanProperty("met", figure.value() <= max);
      }
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeEndObject();
  }
}
