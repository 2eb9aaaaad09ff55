package dev.verdigris.bench.scale;

import java.time.Duration;

/// The parameters of the real and the simulated runs.
///
/// @param nodes at least [#NODES_MIN]
/// @param rate the transactions per second of the whole cluster
/// @param window how long the idle cluster and the writes are measured
/// @param dilation how many times more slowly time passes for the real nodes, at least
/// @param coresPerNode the CPU capacity of each real node in [Phase#WRITES_WITH_OWN_CPUS]
/// @param seeds the number of simulated runs
public record ScaleSettings(
    int nodes, double rate, Duration window, double dilation, double coresPerNode, int seeds) {
  /// Enough for the bootstrap nodes, a crash and two partitioned groups.
  public static final int NODES_MIN = 8;

  private static final int CORES_PER_NODE_MAX = 64;

  public ScaleSettings {
    if (nodes < NODES_MIN) {
      throw new IllegalArgumentException(
          "--nodes must be at least " + NODES_MIN + ", but is " + nodes);
    }
    if (!window.isPositive() || !(rate * window.toMillis() >= 1_000) || Double.isInfinite(rate)) {
      throw new IllegalArgumentException(
          "--rate and --seconds must be positive and allow at least one write");
    }
    if (!(dilation >= 1 && dilation <= DilatedClock.FACTOR_MAX)) {
      throw new IllegalArgumentException(
          "--dilation must be from 1 to " + DilatedClock.FACTOR_MAX + ", but is " + dilation);
    }
    if (!(coresPerNode > 0 && coresPerNode <= CORES_PER_NODE_MAX)) {
      throw new IllegalArgumentException(
          "--cores-per-node must be positive and at most %d, but is %s"
              .formatted(CORES_PER_NODE_MAX, coresPerNode));
    }
    if (seeds < 1) {
      throw new IllegalArgumentException("--seeds must be at least 1, but is " + seeds);
    }
  }

  /// Returns the number of nodes that crash, one after another.
  int crashes() {
    return Math.clamp(nodes / 10, 1, 5);
  }

  /// Returns the number of nodes that a partition separates from the others.
  int groupSize() {
    return Math.max(2, nodes / 10);
  }
}
