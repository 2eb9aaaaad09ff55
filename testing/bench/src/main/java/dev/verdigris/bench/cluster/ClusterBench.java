package dev.verdigris.bench.cluster;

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

/// Runs the cluster scenarios in sequence, each on a new cluster.
public final class ClusterBench {
  private static final Duration WARM_UP = Duration.ofMinutes(1);
  private static final Duration MEASURED = Duration.ofMinutes(1);

  private ClusterBench() {}

  /// Returns the scenario names in execution order.
  public static List<String> names() {
    return scenarios(new ClusterSettings(List.of(), 1, NetworkSettings.NONE)).stream()
        .map(Scenario::name)
        .toList();
  }

  private static List<Scenario> scenarios(ClusterSettings settings) {
    Duration warmUp = settings.time(WARM_UP);
    Duration measured = settings.time(MEASURED);
    NetworkSettings network = settings.network();
    return List.of(
        new SteadyLoad("three", 3, 500, warmUp, measured, 1, 5, network),
        new SteadyLoad(
            "sixteen", settings.nodes(16), 100, warmUp, measured, Double.NaN, 25, network),
        new SubscriptionLatency(500, warmUp, measured, network),
        new Burst(settings.nodes(30), settings.count(1_500), 30, network),
        new ColdJoin(settings.count(1_000_000), 100, measured, network));
  }

  /// Runs the selected scenarios.
  ///
  /// @param progress receives progress messages
  /// @throws IllegalStateException if a cluster misbehaves, for example by failing to converge
  public static ScenarioReport run(ClusterSettings settings, Consumer<String> progress)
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
        new ReportHeader("cluster", machine, start, Duration.between(start, Instant.now()));
    return new ScenarioReport(
        settings.scale(),
        reportHeader,
        results,
        json -> {
          json.writeNumberProperty("delay_ms", settings.network().delay().toNanos() / 1e6);
          json.writeNumberProperty("loss", settings.network().loss());
        });
  }
}
