package dev.verdigris.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The way that QUIC packets take between one local socket and one remote address: UDP and, while
/// that does not get through, a [Tunnel]. It exists as long as a connection or tunnel uses it.
///
/// QUIC never retransmits a datagram, and waits a second before it repeats a handshake. So a route
/// remembers its latest packets, and a new tunnel starts with them. The receiver discards
/// duplicates. Confined to the socket's event loop.
abstract sealed class Route permits InboundRoute, OutboundRoute {
  /// More than a probe and the retransmissions that follow it until a tunnel is open.
  private static final int RECENT_PACKETS_MAX = 16;

  /// Larger packets carry stream data, which QUIC retransmits.
  private static final int RECENT_PACKET_BYTES_MAX = 1_500;

  /// A packet that was sent this long before the latest one has arrived, has been retransmitted, or
  /// belongs to a probe that has timed out. Without this limit, a quiet route would keep its handshake.
  private static final long RECENT_PACKET_AGE_MAX_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final class SentPacket {
    final byte[] bytes;
    final long sentNanos;

    SentPacket(byte[] bytes, long sentNanos) {
      this.bytes = bytes;
      this.sentNanos = sentNanos;
    }
  }

  private final Routes routes;
  private final InetSocketAddress remote;
  private final ArrayDeque<SentPacket> recent = new ArrayDeque<>(RECENT_PACKETS_MAX);
  private @Nullable Tunnel tunnel;
  private int users;

  Route(Routes routes, InetSocketAddress remote) {
    this.routes = routes;
    this.remote = remote;
  }

  /// Called for each UDP packet from the remote address, before QUIC has authenticated it.
  abstract void onUdpPacket();

  /// Returns whether the next packet is sent over UDP, and counts it if so. A firewall drops a packet only
  /// after it has crossed the link, so a route whose UDP is blocked allows only a few.
  abstract boolean tryAcquireUdp();

  /// Returns the size to which a packet is padded for UDP, which makes a small one unreadable.
  abstract int udpBytesMin();

  /// Called once, when the last user has released this route.
  abstract void onUnused();

  final Routes routes() {
    return routes;
  }

  final InetSocketAddress remote() {
    return remote;
  }

  final void retain() {
    users++;
  }

  final void release() {
    users--;
    if (users == 0) {
      routes.remove(remote);
      onUnused();
    }
  }

  /// Remembers a packet, and sends it through the tunnel if there is one.
  final void onSend(ByteBuf packet) {
    if (packet.readableBytes() <= RECENT_PACKET_BYTES_MAX) {
      long now = System.nanoTime();
      while (recent.size() == RECENT_PACKETS_MAX
          || (!recent.isEmpty()
              && now - recent.getFirst().sentNanos > RECENT_PACKET_AGE_MAX_NANOS)) {
        recent.remove();
      }
      recent.add(new SentPacket(ByteBufUtil.getBytes(packet), now));
    }
    if (tunnel != null) {
      tunnel.send(packet);
    }
  }

  final void repeatLatestOverUdp() {
    if (!recent.isEmpty()) {
      byte[] latest = recent.getLast().bytes;
      routes.sendOverUdp(remote, Arrays.copyOf(latest, Math.max(latest.length, udpBytesMin())));
    }
  }

  final boolean hasTunnel() {
    return tunnel != null;
  }

  /// Starts to use a tunnel, and closes the previous one.
  final void attach(Tunnel next) {
    Tunnel previous = tunnel;
    tunnel = next;
    if (previous != null) {
      previous.close();
    }
    recent.forEach(packet -> next.send(Unpooled.wrappedBuffer(packet.bytes)));
  }

  final void detach(Tunnel closed) {
    if (tunnel == closed) {
      tunnel = null;
    }
  }
}
