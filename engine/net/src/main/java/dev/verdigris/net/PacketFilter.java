package dev.verdigris.net;

import java.net.InetSocketAddress;

/// Selects the UDP packets that a transport receives, in order to inject network faults. It
/// does not apply to packets that arrive over TCP.
@FunctionalInterface
public interface PacketFilter {
  /// Returns false to drop a packet before QUIC sees it. Runs on an event loop and must not block.
  ///
  /// @param bytes the size of the UDP payload
  boolean accepts(InetSocketAddress sender, int bytes);
}
