package dev.verdigris.bench.cluster;

import dev.verdigris.bench.harness.Scale;
import dev.verdigris.bench.harness.Scenario;
import java.time.Duration;
import java.util.List;

/// The cluster scenarios, each of which runs on a new cluster.
public final class ClusterBench {
  private static final Duration WARM_UP = Duration.ofMinutes(1);
  private static final Duration MEASURED = Duration.ofMinutes(1);
  private static final int NODES_MIN = 4;

  private ClusterBench() {}

  /// @param scale applies to the warm-up, duration, transactions, rows and the size of large clusters
  public static List<Scenario> scenarios(Scale scale, NetworkSettings network) {
    Duration warmUp = scale.of(WARM_UP);
    Duration measured = scale.of(MEASURED);
    return List.of(
        new SteadyLoad("three", 3, 500, warmUp, measured, 1, 5, network),
        new SteadyLoad("sixteen", nodes(scale, 16), 100, warmUp, measured, Double.NaN, 25, network),
        new SubscriptionLatency(500, warmUp, measured, network),
        new Burst(nodes(scale, 30), scale.of(1_500), 30, network),
        new ColdJoin(scale.of(1_000_000), 100, measured, network));
  }

  private static int nodes(Scale scale, int full) {
    return Math.clamp(scale.of(full), NODES_MIN, full);
  }
}
