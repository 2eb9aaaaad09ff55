package dev.verdigris.net;

import java.util.concurrent.TimeUnit;

/// How much bulk data a connection may send per round trip. As in LEDBAT (RFC 6817), the window shrinks
/// when the round-trip time rises, which it does when a link's buffer fills or a host runs short of CPU
/// time. Not thread-safe.
final class BulkWindow {
  /// The delay that bulk data may add to each round trip.
  private static final long TARGET_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(60);

  /// A longer delay together with loss means that the link's buffer overflows.
  private static final long OVERFLOW_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(90);

  /// A longer delay endangers probes, whatever its cause.
  private static final long HARMFUL_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /// A short buffer overflows without much delay, so more loss than this is congestion too. Random
  /// loss is usually far lower.
  private static final double HEAVY_LOSS_RATE = 0.05;

  /// The loss rate is a moving average over about this many packets.
  private static final double LOSS_RATE_PACKETS = 100;

  /// With [#SMALL_GROWTH_MAX], this gives about TCP's window if the loss is random after all.
  private static final double HEAVY_LOSS_SHRINKAGE = 0.8;

  /// For this many updates after heavy loss, even a large window grows like a small one.
  private static final int CAUTIOUS_UPDATES = 8;

  /// About one packet. Several connections may share a link that carries few packets per round trip.
  static final int BYTES_MIN = 1 << 10;

  /// The initial window, which is about QUIC's. A moderate delay alone does not keep the window below
  /// this, because a busy host causes it too.
  private static final int SMALL_BYTES = 16 << 10;

  private static final double GROWTH_MAX = 1.5;

  /// With few packets, QUIC's smoothed round-trip time shows a queue several round trips late.
  private static final double SMALL_GROWTH_MAX = 1.125;

  private static final double SHRINKAGE_MAX = 0.5;

  /// For this many updates after an overflow, any delay is attributed to the link.
  private static final int THIN_LINK_UPDATES = 100;

  /// A delay that outlasts this many updates without a smaller window has another cause, such as a
  /// longer route.
  private static final int FUTILE_UPDATES_MAX = 10;

  /// A round-trip time below this fraction of the previous one shows that a queue is draining.
  private static final double DRAINING_RATIO = 0.97;

  /// The round-trip time above which the target delay counts.
  private long baseRttNanos = Long.MAX_VALUE;

  /// The round-trip time above which congestion counts. It rises only at the smallest window, because
  /// a larger one may itself cause the delay, which would then hide a full buffer.
  private long pathRttNanos = Long.MAX_VALUE;

  private double bytes = SMALL_BYTES;
  private double lastRttNanos;
  private double lossRate;
  private int futileUpdates;
  private int thinLinkUpdates;
  private int cautiousUpdates;

  double bytes() {
    return bytes;
  }

  /// Returns a larger window to its initial size.
  void restart() {
    bytes = Math.min(bytes, SMALL_BYTES);
  }

  /// Call this once per round trip.
  ///
  /// @param quicWindowBytes QUIC's congestion window
  /// @param hasDelayed whether this window has delayed the sender since the last call
  /// @param sentPackets the number since the last call, as is `lostPackets`
  void update(
      long rttNanos, long quicWindowBytes, boolean hasDelayed, long sentPackets, long lostPackets) {
    lossRate +=
        (lostPackets - lossRate * sentPackets) / Math.max(LOSS_RATE_PACKETS, (double) sentPackets);
    boolean hasLostPackets = lostPackets > 0;
    boolean hasHeavyLoss = hasLostPackets && lossRate > HEAVY_LOSS_RATE;
    cautiousUpdates = hasHeavyLoss ? CAUTIOUS_UPDATES : Math.max(0, cautiousUpdates - 1);
    pathRttNanos = Math.min(pathRttNanos, rttNanos);
    baseRttNanos = Math.min(baseRttNanos, rttNanos);
    boolean isOverflowing = hasLostPackets && rttNanos - pathRttNanos > OVERFLOW_DELAY_NANOS;
    boolean isCongested =
        isOverflowing || hasHeavyLoss || rttNanos - pathRttNanos > HARMFUL_DELAY_NANOS;
    if (isOverflowing) {
      thinLinkUpdates = THIN_LINK_UPDATES;
    } else if (thinLinkUpdates > 0) {
      thinLinkUpdates = bytes < 2 * SMALL_BYTES ? thinLinkUpdates - 1 : 0;
    }
    double least =
        isCongested || thinLinkUpdates > 0
            ? BYTES_MIN
            : Math.min(bytes * SMALL_GROWTH_MAX, SMALL_BYTES);
    boolean isSmall = bytes < SMALL_BYTES;

    // Loss or a falling delay shows a queue, which other connections may still be filling.
    boolean hasQueue =
        isSmall && (hasLostPackets || (double) rttNanos < DRAINING_RATIO * lastRttNanos);
    lastRttNanos = (double) rttNanos;
    boolean isFutile = rttNanos - baseRttNanos > TARGET_DELAY_NANOS && bytes <= least && !hasQueue;
    futileUpdates = isFutile ? futileUpdates + 1 : 0;
    if (futileUpdates > FUTILE_UPDATES_MAX) {
      baseRttNanos = rttNanos;
      if (bytes <= BYTES_MIN) {
        pathRttNanos = rttNanos;
        thinLinkUpdates = 0;
        bytes = SMALL_BYTES;
        return;
      }
    }

    if (isCongested) {
      // The part beyond QUIC's window has no effect, and would take round trips to remove.
      bytes = Math.min(bytes, (double) quicWindowBytes);
      bytes *= factor(rttNanos, pathRttNanos, hasHeavyLoss ? HEAVY_LOSS_SHRINKAGE : 1);
    } else if (hasDelayed && bytes < quicWindowBytes) {
      double growthMax = isSmall || cautiousUpdates > 0 ? SMALL_GROWTH_MAX : GROWTH_MAX;
      bytes *= factor(rttNanos, baseRttNanos, growthMax);
    } else {
      bytes *= factor(rttNanos, baseRttNanos, 1);
    }
    bytes = Math.max(least, bytes);
  }

  /// Returns the factor that would bring the delay to its target.
  private static double factor(long rttNanos, long undelayedRttNanos, double max) {
    return rttNanos - undelayedRttNanos < TARGET_DELAY_NANOS / 3
        ? max
        : Math.clamp(
            (double) (undelayedRttNanos + TARGET_DELAY_NANOS) / rttNanos, SHRINKAGE_MAX, max);
  }
}
