package dev.verdigris.node.peers;

import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Identity;
import java.util.LinkedHashMap;
import java.util.Map;

/// Detects that the node at an address has restarted. Thread-safe.
///
/// A node that was declared down also starts a new generation, but in the same process. Its
/// connection is then still valid and must be kept, so that data in flight is not lost.
final class PeerRestartDetector {
  /// The maximum number of tracked addresses. Beyond it, the least recently seen address is
  /// evicted, and its next restart is detected only when the old connection times out.
  static final int PEERS_MAX = 8_192;

  /// @param connection the connection on which this generation was last seen
  private record Life(Timestamp birth, long connection) {}

  private final Map<NodeAddress, Life> lives =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<NodeAddress, Life> eldest) {
          return size() > PEERS_MAX;
        }
      };

  /// Returns whether `sender` is a later generation than the last one seen at its address and runs
  /// in a different process. Returns false for the first generation seen at an address.
  ///
  /// @param connection the connection that delivered the packet; see
  ///     [dev.verdigris.net.TransportHandler#datagram]
  synchronized boolean hasRestarted(Identity speaker, long connection) {
    Life before = lives.get(speaker.address());
    if (before != null
        && (before.birth.isAfter(speaker.birth())
            || speaker.birth().equals(before.birth) && connection == before.connection)) {
      return false;
    }
    lives.put(speaker.address(), new Life(speaker.birth(), connection));
    return before != null
        && speaker.birth().isAfter(before.birth)
        && connection != before.connection;
  }
}
