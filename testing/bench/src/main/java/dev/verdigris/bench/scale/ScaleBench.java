package dev.verdigris.bench.scale;

import dev.verdigris.bench.harness.Machine;
import dev.verdigris.bench.harness.ReportHeader;
import dev.verdigris.bench.harness.TempDirectory;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.function.Consumer;

/// Runs one experiment on embedded nodes, and then on the simulator with several seeds.
public final class ScaleBench {
  private ScaleBench() {}

  /// Runs the benchmark.
  ///
  /// @param progress receives progress messages
  /// @throws IllegalStateException if a cluster does not converge
  public static ScaleReport run(
      ScaleSettings settings, DilatedClock clock, Consumer<String> progress)
      throws IOException, InterruptedException {
    Instant start = Instant.now();
    long realStartNanos = clock.realNanos();
    Machine machine = Machine.current();
    var real = new Results(progress);
    progress.accept("starting " + settings.nodes() + " nodes");
    try (var temporary = TempDirectory.create();
        var nodes = new EmbeddedCluster(temporary.directory(), clock, settings.coresPerNode())) {
      nodes.open(settings.nodes());
      try (var _ = new OverloadGovernor(clock, settings.dilation())) {
        new Experiment(settings, nodes, real).run();
      }
    }
    var simulated = new ArrayList<Results>();
    for (int seed = 1; seed <= settings.seeds(); seed++) {
      progress.accept("simulating seed " + seed);
      simulated.add(simulate(settings, seed));
    }
    Duration elapsed = Duration.ofNanos(clock.realNanos() - realStartNanos);
    var header = new ReportHeader("scale", machine, start, elapsed);
    return new ScaleReport(header, settings, real, simulated);
  }

  static Results simulate(ScaleSettings settings, long seed) throws InterruptedException {
    var results = new Results(_ -> {});
    new Experiment(settings, new SimulatedCluster(settings, seed), results).run();
    return results;
  }
}
