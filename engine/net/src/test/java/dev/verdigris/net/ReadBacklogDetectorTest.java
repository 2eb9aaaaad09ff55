package dev.verdigris.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class ReadBacklogDetectorTest {
  private static final int FULL = Sockets.PACKETS_PER_READ_MAX;

  private long nanos;
  private int reports;
  private final EmbeddedChannel socket =
      new EmbeddedChannel(new ReadBacklogDetector(() -> nanos, () -> reports++));

  @Test
  void socketThatStaysFullIsReportedOncePerInterval() {
    read(FULL, FULL);
    assertThat(reports).isZero();
    read(FULL, FULL, FULL);
    assertThat(reports).isEqualTo(2);
    assertThat(socket.inboundMessages()).hasSize(5 * FULL);
  }

  @Test
  void burstsWithAnEmptySocketInBetweenAreNotReported() {
    read(FULL, FULL, FULL - 1, FULL, FULL, 1, FULL);
    assertThat(reports).isZero();
  }

  @Test
  void transportReportsTheSocketOnWhichResponsesArrive() throws Exception {
    var dialingSocket = new CompletableFuture<InetSocketAddress>();
    var isReported = new AtomicBoolean();
    try (var nodes = new Nodes();
        var other = new DatagramSocket(Nodes.anyPort())) {
      var peer =
          nodes.start(
              Nodes.MUTUAL_TLS,
              new Recorder() {
                @Override
                public void datagram(InetSocketAddress from, long connection, byte[] payload) {
                  dialingSocket.complete(from);
                }
              });
      var node =
          nodes.start(
              Nodes.MUTUAL_TLS,
              new Recorder() {
                @Override
                public void readBacklog() {
                  isReported.set(true);
                }
              });
      node.sendDatagram(peer.localAddress(), Recorder.bytes("ping"));
      Nodes.await().until(dialingSocket::isDone);
      var packet = new DatagramPacket(new byte[50], 50, dialingSocket.get());
      // Each packet that is read is replaced, so the socket is never empty.
      node.filterPackets((sender, _) -> {
        if (sender.equals(other.getLocalSocketAddress()) && !isReported.get()) {
          send(other, packet);
        }
        return true;
      });

      for (int i = 0; i < 2 * FULL; i++) {
        send(other, packet);
      }

      Nodes.await().untilTrue(isReported);
    }
  }

  private static void send(DatagramSocket socket, DatagramPacket packet) {
    try {
      socket.send(packet);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Two reads take one interval.
  private void read(int... packetsPerRead) {
    for (int packets : packetsPerRead) {
      nanos += ReadBacklogDetector.REPORT_INTERVAL.toNanos() / 2;
      socket.writeInbound(Collections.nCopies(packets, "packet").toArray());
    }
  }
}
