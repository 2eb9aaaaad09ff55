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
  private record Generation(Timestamp timestamp, long connection) {}

  private final Map<NodeAddress, Generation> generations =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<NodeAddress, Generation> eldest) {
          return size() > PEERS_MAX;
        }
      };

  /// Returns whether `sender` is a later generation than the last one seen at its address and runs
  /// in a different process. Returns false for the first generation seen at an address.
  ///
  /// @param connection the connection that delivered the packet; see
  ///     [dev.verdigris.net.TransportHandler#datagram]
  synchronized boolean hasRestarted(Identity sender, long connection) {
    Generation previous = generations.get(sender.address());
    if (previous != null
        && (previous.timestamp.isAfter(sender.generation())
            || sender.generation().equals(previous.timestamp)
                && connection == previous.connection)) {
      return false;
    }
    generations.put(sender.address(), new Generation(sender.generation(), connection));
    return previous != null
        && sender.generation().isAfter(previous.timestamp)
        && connection != previous.connection;
  }
}
