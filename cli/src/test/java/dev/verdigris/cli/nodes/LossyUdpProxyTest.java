package dev.verdigris.cli.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LossyUdpProxyTest {
  private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

  private static final Duration DELAY = Duration.ofMillis(20);

  @Test
  void delaysPacketsInBothDirections() throws IOException {
    try (var node = socket();
        var peer = socket();
        var proxy = new LossyUdpProxy(1)) {
      int proxyPort = proxy.add(0, node.getLocalPort(), _ -> new Link(DELAY, 0));
      long startNanos = System.nanoTime();
      peer.send(packet("ping", new InetSocketAddress(LOOPBACK, proxyPort)));
      DatagramPacket request = receive(node);
      assertThat(text(request)).isEqualTo("ping");
      assertThat(System.nanoTime() - startNanos).isGreaterThanOrEqualTo(DELAY.toNanos());
      assertThat(request.getPort())
          .as("the node sees the proxy as the sender")
          .isNotEqualTo(peer.getLocalPort());

      node.send(packet("pong", request.getSocketAddress()));
      DatagramPacket reply = receive(peer);
      assertThat(text(reply)).isEqualTo("pong");
      assertThat(System.nanoTime() - startNanos).isGreaterThanOrEqualTo(2 * DELAY.toNanos());
      assertThat(reply.getPort()).isEqualTo(proxyPort);
    }
  }

  @Test
  void appliesPacketLossPerPeer() throws IOException {
    try (var node = socket();
        var near = socket();
        var far = socket();
        var proxy = new LossyUdpProxy(1)) {
      int proxyPort =
          proxy.add(
              0,
              node.getLocalPort(),
              sourcePort ->
                  sourcePort == far.getLocalPort() ? new Link(Duration.ZERO, 0.5) : Link.DIRECT);
      var to = new InetSocketAddress(LOOPBACK, proxyPort);
      int fromFar = 0;
      for (int i = 0; i < 100; i++) {
        far.send(packet("far", to));
        near.send(packet("near", to));
        while (text(receive(node)).equals("far")) {
          fromFar++;
        }
      }
      assertThat(fromFar).isBetween(20, 80);
    }
  }

  private static DatagramSocket socket() throws IOException {
    return new DatagramSocket(new InetSocketAddress(LOOPBACK, 0));
  }

  private static DatagramPacket packet(String text, SocketAddress to) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return new DatagramPacket(bytes, bytes.length, to);
  }

  private static DatagramPacket receive(DatagramSocket socket) throws IOException {
    var packet = new DatagramPacket(new byte[100], 100);
    socket.receive(packet);
    return packet;
  }

  private static String text(DatagramPacket packet) {
    return new String(packet.getData(), 0, packet.getLength(), StandardCharsets.UTF_8);
  }
}
