package dev.verdigris.net;

import java.net.InetSocketAddress;

/// The route back to a peer's client socket. Only the peer opens and closes tunnels.
///
/// With a tunnel, this node sends over UDP only once a UDP packet has arrived. So a UDP packet
/// proves to the peer that both directions work, and a tunnel cannot divert the responses to a peer
/// that uses UDP. Confined to the socket's event loop.
final class InboundRoute extends Route {
  private boolean hasReceivedUdp;
  private int authenticatedConnections;

  InboundRoute(Routes routes, InetSocketAddress client) {
    super(routes, client);
  }

  void accept(Tunnel tunnel) {
    hasReceivedUdp = false;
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
    hasReceivedUdp = true;
  }

  @Override
  boolean sendsOverUdp() {
    return hasReceivedUdp || !hasTunnel();
  }

  @Override
  int udpBytesMin() {
    return 0;
  }

  @Override
  void onUnused() {} // an open tunnel is a user
}
