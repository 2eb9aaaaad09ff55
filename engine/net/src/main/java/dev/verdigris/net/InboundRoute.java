package dev.verdigris.net;

import java.net.InetSocketAddress;

/// The route back to a peer's client socket. Only the peer opens and closes tunnels.
///
/// With a tunnel, this node sends over UDP only in response to UDP packets. So a UDP packet
/// proves to the peer that both directions work, and a tunnel cannot divert the responses to a peer
/// that uses UDP. Confined to the socket's event loop.
final class InboundRoute extends Route {
  /// With a tunnel, each UDP packet from the peer allows this many. That is several times what one QUIC
  /// acknowledgement usually covers.
  private static final int RESPONSES_PER_UDP_PACKET = 16;

  private int udpResponsesLeft;
  private int authenticatedConnections;

  InboundRoute(Routes routes, InetSocketAddress client) {
    super(routes, client);
  }

  void accept(Tunnel tunnel) {
    udpResponsesLeft = 0;
    attach(tunnel);
  }

  /// Returns whether a QUIC connection on this route has completed its handshake and is still open.
  boolean isAuthenticated() {
    return authenticatedConnections > 0;
  }

  void onConnectionAuthenticated() {
    authenticatedConnections++;
  }

  void onAuthenticatedConnectionClosed() {
    authenticatedConnections--;
  }

  @Override
  void onUdpPacket() {
    udpResponsesLeft = RESPONSES_PER_UDP_PACKET;
  }

  @Override
  boolean tryAcquireUdp() {
    if (udpResponsesLeft == 0) {
      return !hasTunnel();
    }
    udpResponsesLeft--;
    return true;
  }

  @Override
  int udpBytesMin() {
    return 0;
  }

  @Override
  void onUnused() {} // an open tunnel is a user
}
