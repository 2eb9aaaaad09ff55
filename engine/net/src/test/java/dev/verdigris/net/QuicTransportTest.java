package dev.verdigris.net;

import static dev.verdigris.net.Nodes.await;
import static dev.verdigris.net.Recorder.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class QuicTransportTest {
  private final Nodes nodes = new Nodes();
  private final Recorder receiverEvents = new Recorder(QuicTransportTest::echo);

  @AfterEach
  void close() {
    nodes.close();
  }

  @Test
  void carriesDatagramsMessagesAndStreamsUnderMutualTls() throws Exception {
    var receiver = nodes.start(Nodes.MUTUAL_TLS, receiverEvents);
    var sender = nodes.start(Nodes.MUTUAL_TLS, new Recorder());
    var to = receiver.localAddress();

    sender.sendDatagram(to, bytes("ping"));
    sender.sendUni(to, bytes("first"), bytes("second"));
    try (var stream = sender.openBi(to, Nodes.TIMEOUT)) {
      stream.write(bytes("question"), Nodes.TIMEOUT);
      stream.finish();
      assertThat(stream.read(Nodes.TIMEOUT)).isEqualTo(bytes("question"));
      assertThat(stream.read(Nodes.TIMEOUT)).isNull();
    }

    await().untilAsserted(() -> assertThat(receiverEvents.datagrams).containsExactly("ping"));
    await()
        .untilAsserted(() -> assertThat(receiverEvents.frames).containsExactly("first", "second"));
    await().untilAsserted(() -> assertThat(sender.minRtt(to)).isPresent());
    assertThat(sender.stats().openOutgoing()).isEqualTo(1);
    assertThat(receiver.stats().openInbound()).isEqualTo(1);
  }

  @Test
  void eachConnectionHasAUniqueNumber() throws Exception {
    var receiver = nodes.start(Nodes.MUTUAL_TLS, receiverEvents);
    var sender = nodes.start(Nodes.MUTUAL_TLS, new Recorder());
    for (int sent = 1; sent <= 3; sent++) {
      if (sent == 3) {
        sender.reconnect(receiver.localAddress());
      }
      sender.sendDatagram(receiver.localAddress(), bytes("ping"));
      int expected = sent;
      await().until(() -> receiverEvents.connections.size() == expected);
    }
    assertThat(receiverEvents.connections.get(1)).isEqualTo(receiverEvents.connections.get(0));
    assertThat(receiverEvents.connections.get(2)).isNotEqualTo(receiverEvents.connections.get(0));
  }

  @Test
  void negotiatesCompressionOnlyIfBothEndsAcceptIt() throws Exception {
    TransportConfig compressed = TransportConfig.at(Nodes.anyPort()).withCompression();
    var one = nodes.start(compressed, Nodes.MUTUAL_TLS, receiverEvents);
    var other = nodes.start(compressed, Nodes.MUTUAL_TLS, receiverEvents);
    var plain = nodes.start(Nodes.MUTUAL_TLS, receiverEvents);
    for (var pair : List.of(List.of(one, other), List.of(one, plain), List.of(plain, one))) {
      var to = pair.getLast().localAddress();
      boolean both = !pair.contains(plain);
      pair.getFirst().sendUni(to, bytes("x"));
      try (var stream = pair.getFirst().openBi(to, Nodes.TIMEOUT)) {
        assertThat(stream.acceptsCompression()).isEqualTo(both);
      }
      assertThat(pair.getFirst().acceptsCompression(to)).isEqualTo(both);
    }
  }

  @Test
  void sendsNoLargerPacketThanThePeerReads() throws Exception {
    var plain = TransportConfig.at(Nodes.anyPort());
    var jumbo =
        new TransportConfig(
            plain.bindAddress(),
            plain.clientBindAddress(),
            9_000,
            plain.times(),
            plain.limits(),
            false);
    var sender = nodes.start(jumbo, Nodes.MUTUAL_TLS, new Recorder());
    for (var config : List.of(jumbo, plain)) {
      var peer = new Recorder();
      var to = nodes.start(config, Nodes.MUTUAL_TLS, peer).localAddress();
      sender.sendUni(to, new byte[100_000]);
      await().until(() -> peer.frameCount.get() == 1);
    }
  }

  @Test
  void reconnectReachesRestartedPeerImmediately() throws Exception {
    var original = nodes.start(Nodes.MUTUAL_TLS, new Recorder());
    var sender = nodes.start(Nodes.MUTUAL_TLS, new Recorder());
    try (var relay = new UdpRelay(original.localAddress())) {
      sender.sendUni(relay.address(), bytes("before the restart"));
      await().until(() -> sender.stats().openOutgoing() == 1);

      relay.restore(nodes.start(Nodes.MUTUAL_TLS, receiverEvents).localAddress());
      sender.reconnect(relay.address());
      sender.sendUni(relay.address(), bytes("to the new one"));

      // Detecting the dead connection by its timeout would take longer than this.
      await()
          .atMost(Nodes.LONG_TIMEOUTS.ackTimeout().dividedBy(2))
          .untilAsserted(() -> assertThat(receiverEvents.frames).containsExactly("to the new one"));
    }
  }

  @Test
  void recoversWhenThePathMtuShrinks() throws Exception {
    var receiver = nodes.startWithShortTimeouts(Nodes.MUTUAL_TLS, receiverEvents);
    var sender = nodes.startWithShortTimeouts(Nodes.MUTUAL_TLS, new Recorder());
    try (var relay = new UdpRelay(receiver.localAddress())) {
      var large = new byte[1_350]; // fits only after path MTU discovery
      await()
          .until(() -> {
            sender.sendDatagram(relay.address(), large);
            return !receiverEvents.datagrams.isEmpty();
          });

      relay.limitPacketSize(1_280);
      int messages = 10;
      await()
          .until(() -> {
            sender.sendDatagram(relay.address(), bytes("we live"));
            sender.sendUni(relay.address(), new byte[20_000]);
            return receiverEvents.frameCount.get() >= messages;
          });
    }
  }

  private static void echo(BiStream stream) throws IOException, InterruptedException {
    for (var frame = stream.read(Nodes.TIMEOUT);
        frame != null;
        frame = stream.read(Nodes.TIMEOUT)) {
      stream.write(frame, Nodes.TIMEOUT);
    }
    stream.finish();
  }

  /// Netty does not close the channels of an event loop that is told to stop while it runs tasks.
  @Test
  void closeReleasesTheClientPortWhileTheEventLoopIsBusy() throws Exception {
    InetSocketAddress source = Nodes.reservedPort();
    var plain = TransportConfig.at(Nodes.anyPort());
    var config =
        new TransportConfig(plain.bindAddress(), source, 0, plain.times(), plain.limits(), false);
    for (int i = 0; i < 20; i++) {
      try (var transport = QuicTransport.start(config, Nodes.MUTUAL_TLS, new Recorder())) {
        keepBusy(transport.eventLoop(), 20);
      }
      await().untilAsserted(() -> assertPortIsFree(source));
    }
  }

  private static void assertPortIsFree(InetSocketAddress address) {
    assertThatCode(() -> new DatagramSocket(address).close()).doesNotThrowAnyException();
  }

  private static void keepBusy(Executor eventLoop, int milliseconds) {
    eventLoop.execute(() -> {
      for (long end = System.nanoTime() + 1_000_000; System.nanoTime() < end; ) {
        Thread.onSpinWait();
      }
      if (milliseconds > 1) {
        keepBusy(eventLoop, milliseconds - 1);
      }
    });
  }
}
