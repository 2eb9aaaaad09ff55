package dev.verdigris.sim.network;

/// Defines the network latency between hosts.
public interface LatencyModel {
  int hosts();

  /// Returns the minimum one-way latency.
  long oneWayNanos(int from, int to);

  /// Returns the maximum jitter as a fraction of the minimum latency. Jitter is uniformly
  /// distributed.
  double jitterMax();
}
