package dev.verdigris.bench.live;

import dev.verdigris.bench.engine.Machine;
import dev.verdigris.bench.engine.ReportHeader;
import dev.verdigris.bench.scenario.Scenario;
import dev.verdigris.bench.scenario.ScenarioReport;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Runs scenarios one after the other, each with a database of its own.
public final class LiveBench {
  private LiveBench() {}

  /// The scenarios there are, in order.
  public static List<String> names() {
    return scenarios(new LiveSettings(List.of(), 1)).stream().map(Scenario::name).toList();
  }

  private static List<Scenario> scenarios(LiveSettings settings) {
    int orders = settings.count(1_000_000);
    return List.of(
        new ManyQueries(orders, settings.count(1_000), settings.count(20_000)),
        new OneShape(orders, settings.count(10_000), settings.count(20_000)),
        new IdleQueries(settings.count(5_000), settings.count(5_000)),
        new QuietClients(settings.count(5_000)));
  }

  /// @param progress told in a line what goes on
  public static ScenarioReport run(LiveSettings settings, Consumer<String> progress)
      throws IOException, InterruptedException {
    Instant start = Instant.now();
    Machine machine = Machine.current();
    var results = new ArrayList<ScenarioReport.Result>();
    for (Scenario scenario : scenarios(settings)) {
      if (settings.wants(scenario.name())) {
        results.add(ScenarioReport.Result.of(scenario, progress));
      }
    }
    var envelope = new ReportHeader("live", machine, start, Duration.between(start, Instant.now()));
    return new ScenarioReport(settings.scale(), envelope, results, _ -> {});
  }
}
