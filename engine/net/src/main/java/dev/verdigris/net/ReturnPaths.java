package dev.verdigris.net;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The peers whose latest datagram has arrived on an inbound connection, by advertised address.
///
/// Only that connection is known to work. One that a peer has abandoned, in a crash or a partition,
/// looks open until its idle timeout. Thread-safe.
final class ReturnPaths {
  private final Map<InetSocketAddress, InboundConnection> paths = new ConcurrentHashMap<>();

  @Nullable InboundConnection find(InetSocketAddress peer) {
    return paths.get(peer);
  }

  void put(InetSocketAddress peer, InboundConnection connection) {
    paths.put(peer, connection);
  }

  void remove(InetSocketAddress peer) {
    paths.remove(peer);
  }

  void remove(InetSocketAddress peer, InboundConnection connection) {
    paths.remove(peer, connection);
  }

  /// Removes the connections whose packets come from `host`.
  void removeAllFrom(InetAddress host) {
    paths.values().removeIf(connection -> connection.isFrom(host));
  }
}
