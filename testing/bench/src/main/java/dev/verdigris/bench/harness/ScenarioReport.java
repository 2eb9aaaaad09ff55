package dev.verdigris.bench.harness;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/// The results of a run of scenarios.
///
/// @param settings the options of the run, for the JSON
public record ScenarioReport(
    ReportHeader header, Map<String, Object> settings, List<Result> results) implements Report {
  /// The result of one scenario.
  public record Result(Scenario scenario, List<Measurement> measurements) {}

  /// Runs the scenarios in sequence.
  ///
  /// @param bench the subcommand name
  public static ScenarioReport run(
      String bench,
      Map<String, Object> settings,
      List<Scenario> scenarios,
      Consumer<String> progress)
      throws IOException, InterruptedException {
    ReportHeader header = ReportHeader.begin(bench);
    var results = new ArrayList<Result>();
    for (Scenario scenario : scenarios) {
      results.add(new Result(scenario, scenario.run(progress)));
    }
    return new ScenarioReport(header.finish(), settings, results);
  }

  public boolean missesAGoal() {
    return results.stream()
        .flatMap(result -> result.measurements().stream())
        .anyMatch(measurement -> Objects.equals(measurement.isMet(), false));
  }

  /// Returns a table with one block per scenario and one line per measurement.
  @Override
  public String table() {
    var text = new StringBuilder(header.machine().summary());
    settings.forEach((name, value) -> text.append(", " + name + " " + value));
    text.append('\n');
    for (Result result : results) {
      text.append("\n" + result.scenario().name() + ": " + result.scenario().description() + "\n");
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

  @Override
  public String json() {
    return header.json(
        "settings", settings, "results", results.stream().map(ScenarioReport::toJson).toList());
  }

  private static Map<String, Object> toJson(Result result) {
    return Json.object(
        "scenario",
        result.scenario().name(),
        "description",
        result.scenario().description(),
        "figures",
        result.measurements().stream().map(Measurement::toJson).toList());
  }
}
