package dev.verdigris.bench.live;

import dev.verdigris.bench.harness.Machine;
import dev.verdigris.bench.harness.ReportHeader;
import dev.verdigris.bench.harness.Scenario;
import dev.verdigris.bench.harness.ScenarioReport;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Runs the live query scenarios in sequence, each on a new database.
public final class LiveBench {
  private LiveBench() {}

  /// Returns the scenario names in execution order.
  public static List<String> names() {
    return scenarios(new LiveSettings(List.of(), 1)).stream().map(Scenario::name).toList();
  }

  private static List<Scenario> scenarios(LiveSettings settings) {
    int orders = settings.count(1_000_000);
    return List.of(
        new ManyQueries(orders, settings.count(1_000), settings.count(20_000)),
        new OneTemplate(orders, settings.count(10_000), settings.count(20_000)),
        new IdleQueries(settings.count(5_000), settings.count(5_000)),
        new IdleHttpSubscribers(settings.count(5_000)));
  }

  /// Runs the selected scenarios.
  ///
  /// @param progress receives progress messages
  public static ScenarioReport run(LiveSettings settings, Consumer<String> progress)
      throws IOException, InterruptedException {
    Instant start = Instant.now();
    Machine machine = Machine.current();
    var results = new ArrayList<ScenarioReport.Result>();
    for (Scenario scenario : scenarios(settings)) {
      if (settings.isSelected(scenario.name())) {
        results.add(ScenarioReport.Result.of(scenario, progress));
      }
    }
    var reportHeader =
        new ReportHeader("live", machine, start, Duration.between(start, Instant.now()));
    return new ScenarioReport(settings.scale(), reportHeader, results, _ -> {});
  }
}
