package dev.verdigris.bench.scale;

import java.time.Duration;

/// The parameters of the real and the simulated runs.
///
/// @param nodes at least [#NODES_MIN]
/// @param rate the transactions per second of the whole cluster
/// @param window how long the idle cluster and the writes are measured
/// @param idleTimeout `gossip.idle_timeout`, after half of which a connection gets a keep-alive
/// @param jitter the longest random delay of a simulated packet, which stands for the time that a
///     real node waits for a shared CPU
/// @param seeds the number of simulated runs
public record ScaleSettings(
    int nodes, double rate, Duration window, Duration idleTimeout, Duration jitter, int seeds) {
  /// Enough for the bootstrap nodes, a crash and two partitioned groups.
  public static final int NODES_MIN = 8;

  public ScaleSettings {
    if (nodes < NODES_MIN) {
      throw new IllegalArgumentException(
          "--nodes must be at least " + NODES_MIN + ", but is " + nodes);
    }
    if (!window.isPositive() || !(rate * window.toMillis() >= 1_000) || Double.isInfinite(rate)) {
      throw new IllegalArgumentException(
          "--rate and --seconds must be positive and allow at least one write");
    }
    if (!idleTimeout.isPositive() || jitter.isNegative()) {
      throw new IllegalArgumentException(
          "--idle-timeout must be positive, and --jitter must not be negative");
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
