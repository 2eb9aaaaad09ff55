package dev.verdigris.net;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Tracks the dials that time out between two nodes that are connected in the other direction.
///
/// A node cannot see that a firewall drops its incoming connections, so each peer reports its timeouts
/// on the connection that works. Both collections have at most one entry per [Peer]. Thread-safe.
final class DialTimeouts {
  /// A report counts for this many connect timeouts. An isolated node may send nothing for five.
  private static final int VALID_TIMEOUTS = 6;

  /// A partition, a restart or a pause also ends with a report, so one or two prove nothing.
  private static final int REPORTS_MIN = 3;

  private record Reports(int count, long validUntilNanos) {
    boolean areValid(long nowNanos) {
      return validUntilNanos - nowNanos > 0;
    }
  }

  private final Set<InetSocketAddress> unreported = ConcurrentHashMap.newKeySet();
  private final Map<InetSocketAddress, Reports> received = new ConcurrentHashMap<>();

  /// Records that a dial of this node has timed out.
  void addUnreported(InetSocketAddress peer) {
    unreported.add(peer);
  }

  /// Returns whether a dial to the peer has timed out since the last call.
  boolean removeUnreported(InetSocketAddress peer) {
    return unreported.remove(peer);
  }

  /// Records that a peer's dial to this node has timed out.
  void addReport(InetSocketAddress peer, Duration connectTimeout, long nowNanos) {
    long until = nowNanos + VALID_TIMEOUTS * connectTimeout.toNanos();
    received.compute(
        peer,
        (_, before) ->
            new Reports(
                before != null && before.areValid(nowNanos) ? before.count() + 1 : 1, until));
  }

  void clearReports(InetSocketAddress peer) {
    received.remove(peer);
  }

  /// Forgets all peers but these.
  void retain(Set<InetSocketAddress> peers) {
    unreported.retainAll(peers);
    received.keySet().retainAll(peers);
  }

  /// Returns the peers that keep reporting timeouts.
  List<InetSocketAddress> reporters(long nowNanos) {
    return received.entrySet().stream()
        .filter(
            each -> each.getValue().count() >= REPORTS_MIN && each.getValue().areValid(nowNanos))
        .map(Map.Entry::getKey)
        .toList();
  }
}
