package dev.verdigris.node.peers;

import dev.verdigris.net.QuicTransport;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;

/// Blocks the changes of a peer whose certificate this node has rejected on an outbound connection.
///
/// The peer's own connection to this node may still succeed: with one-way TLS it presents no
/// certificate, and with mutual TLS it may present another one. That connection comes from a client
/// socket, which the peer's membership packets link to its advertised address. Those packets are not
/// blocked, because responding to them makes this node check the certificate again. Thread-safe.
final class RejectedPeerFilter {
  /// Beyond this many client sockets, the one that was silent for longest is forgotten.
  private static final int SOCKETS_MAX = 16_384;

  private final LinkedHashMap<InetSocketAddress, InetSocketAddress> advertisedBySocket =
      new LinkedHashMap<>();

  synchronized void recordSender(InetSocketAddress socket, InetSocketAddress advertised) {
    advertisedBySocket.putLast(socket, advertised);
    if (advertisedBySocket.size() > SOCKETS_MAX) {
      advertisedBySocket.pollFirstEntry();
    }
  }

  synchronized boolean blocks(InetSocketAddress socket, QuicTransport transport) {
    InetSocketAddress advertised = advertisedBySocket.get(socket);
    return advertised == null
        ? transport.mayAdmitRejectedPeerFrom(socket.getAddress())
        : transport.hasRejectedCertificateOf(advertised);
  }
}
