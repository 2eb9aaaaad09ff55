package dev.verdigris.broadcast;

import dev.verdigris.protocol.Peer;
import java.time.Duration;

/// Computes batching delays and request timeouts as fractions of the round-trip time to a peer, so
/// that this node waits less when a retry is cheap.
final class RttTimeouts {
  /// The round-trip time assumed for a peer that was never measured.
  static final Duration ROUND_TRIP_UNKNOWN = Duration.ofMillis(100);

  /// Shorter timers would only cause extra wake-ups.
  private static final Duration REQUEST_DELAY_MIN = Duration.ofMillis(1);

  /// The batching delay for advertisements that are unlikely to be needed. It exceeds the
  /// transport's retransmission time on a short link, and keeps advertisements rare compared with
  /// pushes.
  static final Duration LOW_PRIORITY_ADVERTISE_DELAY = Duration.ofMillis(250);

  private int zone;

  void setZone(int localZone) {
    zone = localZone;
  }

  Duration roundTrip(Peer peer) {
    return peer.rttMin() == null ? ROUND_TRIP_UNKNOWN : peer.rttMin();
  }

  boolean isSameZone(Peer peer) {
    return peer.zone() == zone;
  }

  /// Returns the minimum interval between pushes to a peer.
  ///
  /// @param isLocal whether this node wrote the changeset, which then waits less because all of its
  ///     hops are still ahead
  Duration pushInterval(Peer peer, boolean isLocal) {
    return rttFraction(peer, isLocal ? 16 : 4);
  }

  /// Returns how long rumor IDs for a peer are batched, counted from the first one.
  Duration advertiseDelay(Peer peer) {
    return isSameZone(peer)
        ? Duration.ofNanos(2 * roundTrip(peer).toNanos())
        : rttFraction(peer, 4);
  }

  /// Returns how long to wait before requesting a rumor, counted from its advertisement or from
  /// when the previous response was expected.
  Duration requestDelay(Peer advertiser) {
    Duration delay = rttFraction(advertiser, isSameZone(advertiser) ? 2 : 4);
    return delay.compareTo(REQUEST_DELAY_MIN) < 0 ? REQUEST_DELAY_MIN : delay;
  }

  /// Divides in nanoseconds, because [Duration#dividedBy] uses slower decimal arithmetic.
  private Duration rttFraction(Peer peer, int divisor) {
    return Duration.ofNanos(roundTrip(peer).toNanos() / divisor);
  }
}
