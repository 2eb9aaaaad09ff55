package dev.verdigris.sim.network;

import java.time.Duration;

/// Models the same latency between all hosts.
///
/// @param oneWay the minimum one-way latency
/// @param jitterMax see [LatencyModel#jitterMax]
public record UniformLatency(int hosts, Duration oneWay, double jitterMax) implements LatencyModel {
  /// Returns a single data center with a round-trip time of 0.4 ms.
  public static UniformLatency lan(int hosts) {
    return new UniformLatency(hosts, Duration.ofNanos(200_000), 0.15);
  }

  /// Returns the network of the Gossip Glomers challenges: exactly 100 ms each way.
  public static UniformLatency glomers(int hosts) {
    return new UniformLatency(hosts, Duration.ofMillis(100), 0);
  }

  @Override
  public long oneWayNanos(int from, int to) {
    return oneWay.toNanos();
  }
}
