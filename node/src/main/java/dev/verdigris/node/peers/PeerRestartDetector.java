package dev.verdigris.node.peers;

import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Identity;
import java.util.LinkedHashMap;
import java.util.Map;

/// Notices when the node at an address has restarted. Any thread may ask.
///
/// A node that was held for dead begins a new life as well, and goes on in the same process: then
/// our connection still leads to it, and what is under way there must not be lost.
final class PeerRestartDetector {
  /// Addresses that are remembered. Beyond it the one heard from least recently is forgotten; its
  /// next life is then noticed by the silence of the connection to its former one.
  static final int PEERS_MAX = 8_192;

  /// @param connection on which it was heard of
  private record Life(Timestamp birth, long connection) {}

  private final Map<NodeAddress, Life> lives =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<NodeAddress, Life> eldest) {
          return size() > PEERS_MAX;
        }
      };

  /// Whether `speaker` is a later life than the one last heard at its address, and in another
  /// process. The first ever heard there is not.
  ///
  /// @param connection on which it speaks; see [dev.verdigris.net.TransportHandler#datagram]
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
