package dev.verdigris.discovery.catalog;

import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.healthprotocol.NodeLiveness;
import java.util.stream.LongStream;

/// Groups nodes by their round-trip time. Nodes in one tier count as equally near, so that the
/// noise of a local network does not send all traffic to one instance.
public final class LatencyTiers {
  /// The exclusive upper bounds of the tiers. One more tier has no bound.
  private static final long[] BOUNDS_NANOS =
      LongStream.of(6, 15, 50, 100, 200).map(millis -> millis * 1_000_000).toArray();

  /// The tier of a node that has not been measured yet, after all others.
  public static final int UNMEASURED = BOUNDS_NANOS.length + 1;

  private LatencyTiers() {}

  /// Returns the tier of a node; 0 is the nearest. An external node is never measured, and counts
  /// as near so that it is not left without traffic.
  public static int of(Catalog catalog, String node) {
    long nanos = catalog.roundTripNanos(node);
    if (nanos != Catalog.UNKNOWN_ROUND_TRIP) {
      return of(nanos);
    }
    NodeView view = catalog.node(node);
    return view != null && view.liveness() == NodeLiveness.EXTERNAL ? 0 : UNMEASURED;
  }

  /// Returns the tier of a measured round-trip time.
  public static int of(long nanos) {
    int tier = 0;
    while (tier < BOUNDS_NANOS.length && nanos >= BOUNDS_NANOS[tier]) {
      tier++;
    }
    return tier;
  }

  /// Returns whether a round-trip time is in a tier, or less than about 25 % outside it. A node that keeps
  /// its tier for that long does not move back and forth with jitter.
  public static boolean isNear(long nanos, int tier) {
    return of(nanos - nanos / 5) <= tier && tier <= of(nanos + nanos / 3);
  }
}
