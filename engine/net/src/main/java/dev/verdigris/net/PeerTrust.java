package dev.verdigris.net;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The current [PeerPolicy], and the dialed addresses whose certificates it has rejected.
/// Thread-safe.
final class PeerTrust {
  private final int rejectedMax;
  private final Set<InetSocketAddress> rejected = ConcurrentHashMap.newKeySet();
  private volatile @Nullable PeerPolicy policy;

  /// @param rejectedMax at this limit, a new rejection replaces an arbitrary earlier one
  PeerTrust(int rejectedMax) {
    this.rejectedMax = rejectedMax;
  }

  PeerPolicy policy() {
    return Objects.requireNonNull(policy);
  }

  void setPolicy(PeerPolicy next) {
    policy = next;
  }

  void recordRejected(InetSocketAddress peer) {
    if (rejected.size() >= rejectedMax) {
      rejected.stream().findAny().ifPresent(rejected::remove);
    }
    rejected.add(peer);
  }

  void recordAccepted(InetSocketAddress peer) {
    rejected.remove(peer);
  }

  boolean isRejected(InetSocketAddress peer) {
    return rejected.contains(peer);
  }

  boolean hasRejectedPeerAt(InetAddress host) {
    return !rejected.isEmpty()
        && rejected.stream().anyMatch(peer -> peer.getAddress().equals(host));
  }
}
