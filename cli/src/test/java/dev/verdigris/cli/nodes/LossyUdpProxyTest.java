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
  void packetsAndTheirAnswersTakeTheLengthOfTheWire() throws IOException {
    try (var node = socket();
        var peer = socket();
        var wires = new LossyUdpProxy(1)) {
      int dialled = Ports.free(1).getFirst().dialled();
      wires.add(dialled, node.getLocalPort(), _ -> new Link(DELAY, 0));
      long begin = System.nanoTime();
      peer.send(packet("ping", new InetSocketAddress(LOOPBACK, dialled)));
      DatagramPacket asked = receive(node);
      assertThat(text(asked)).isEqualTo("ping");
      assertThat(System.nanoTime() - begin).isGreaterThanOrEqualTo(DELAY.toNanos());
      assertThat(asked.getPort())
          .as("the node sees the proxy as the sender")
          .isNotEqualTo(peer.getLocalPort());

      node.send(packet("pong", asked.getSocketAddress()));
      DatagramPacket answer = receive(peer);
      assertThat(text(answer)).isEqualTo("pong");
      assertThat(System.nanoTime() - begin).isGreaterThanOrEqualTo(2 * DELAY.toNanos());
      assertThat(answer.getPort()).isEqualTo(dialled);
    }
  }

  @Test
  void eachPeerHasAWireOfItsOwnOnWhichPacketsMayBeLost() throws IOException {
    try (var node = socket();
        var near = socket();
        var far = socket();
        var wires = new LossyUdpProxy(1)) {
      int dialled = Ports.free(1).getFirst().dialled();
      wires.add(
          dialled,
          node.getLocalPort(),
          dialler -> dialler == far.getLocalPort() ? new Link(Duration.ZERO, 0.5) : Link.DIRECT);
      var to = new InetSocketAddress(LOOPBACK, dialled);
      for (int i = 0; i < 100; i++) {
        far.send(packet("far", to));
        near.send(packet("near", to));
      }
      int ofNear = 0;
      int ofFar = 0;
      while (ofNear < 100) {
        if (text(receive(node)).equals("near")) {
          ofNear++;
        } else {
          ofFar++;
        }
      }
      assertThat(ofFar).isBetween(20, 80);
    }
  }

  private static DatagramSocket socket() throws IOException {
    return new DatagramSocket(new InetSocketAddress(LOOPBACK, 0));
  }

  private static DatagramPacket packet(String text, SocketAddress to) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return new DatagramPacket(bytes, bytes.length, to);
  }

  private static DatagramPacket receive(DatagramSocket at) throws IOException {
    var packet = new DatagramPacket(new byte[100], 100);
    at.receive(packet);
    return packet;
  }

  private static String text(DatagramPacket packet) {
    return new String(packet.getData(), 0, packet.getLength(), StandardCharsets.UTF_8);
  }
}
