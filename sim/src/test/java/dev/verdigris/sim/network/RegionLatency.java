package dev.verdigris.sim.network;

import java.time.Duration;
import java.util.random.RandomGenerator;

/// Models one to four regions, with fast links within a region and slow links between them. Hosts
/// are assigned round-robin.
public final class RegionLatency implements LatencyModel {
  private static final int REGIONS_MAX = 4;
  private static final long NEAR_NANOS = Duration.ofNanos(300_000).toNanos();
  private static final long FAR_NANOS_MAX = Duration.ofMillis(80).toNanos();
  private static final double JITTER_MAX = 0.25;

  private final int hosts;
  private final int regions;
  private final long[] betweenNanos = new long[REGIONS_MAX * REGIONS_MAX];

  public RegionLatency(int hosts, RandomGenerator random) {
    this.hosts = hosts;
    regions = 1 + random.nextInt(REGIONS_MAX);
    for (int a = 0; a < regions; a++) {
      for (int b = a + 1; b < regions; b++) {
        long nanos = random.nextLong(NEAR_NANOS, FAR_NANOS_MAX);
        betweenNanos[a * REGIONS_MAX + b] = nanos;
        betweenNanos[b * REGIONS_MAX + a] = nanos;
      }
    }
  }

  @Override
  public int hosts() {
    return hosts;
  }

  @Override
  public long oneWayNanos(int from, int to) {
    return NEAR_NANOS + betweenNanos[from % regions * REGIONS_MAX + to % regions];
  }

  @Override
  public double jitterMax() {
    return JITTER_MAX;
  }
}
