package dev.verdigris.bench;

import dev.verdigris.bench.harness.Json;
import dev.verdigris.bench.harness.Scale;
import dev.verdigris.bench.harness.Scenario;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/// A subcommand with several scenarios, which can be selected and scaled.
abstract class ScenarioCommand extends ReportCommand {
  @Option(
      names = "--scenario",
      paramLabel = "NAME",
      description = "Run only this scenario; may be repeated.")
  private List<String> selected = List.of();

  @Option(
      names = "--scale",
      paramLabel = "FACTOR",
      defaultValue = "1",
      description =
          "Scale factor for the scenarios; the goals apply at 1 (default: ${DEFAULT-VALUE}).")
  private double scale;

  @Option(names = "--list", description = "List the scenarios and exit.")
  private boolean list;

  /// Returns all scenarios in execution order.
  ///
  /// @throws IllegalArgumentException if an option is invalid
  abstract List<Scenario> scenarios(Scale scale);

  /// Returns the subcommand's own options, for the report.
  Map<String, Object> settings() {
    return Map.of();
  }

  @Override
  public final Integer call() throws IOException, InterruptedException {
    List<Scenario> all = validated(() -> scenarios(new Scale(scale)));
    List<String> names = all.stream().map(Scenario::name).toList();
    if (list) {
      return list(names);
    }
    for (String name : selected) {
      require(
          names.contains(name),
          "unknown scenario " + name + "; choose from " + String.join(", ", names));
    }
    Map<String, Object> settings = Json.object("scale", scale);
    settings.putAll(settings());
    return deliver(
        run(
            settings,
            all.stream()
                .filter(each -> selected.isEmpty() || selected.contains(each.name()))
                .toList()));
  }
}
