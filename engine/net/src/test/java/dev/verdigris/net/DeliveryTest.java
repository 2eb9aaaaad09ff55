package dev.verdigris.net;

import static dev.verdigris.net.Nodes.await;
import static dev.verdigris.net.Recorder.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.net.Unreachable.Reason;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

@Order(1)
class DeliveryTest {
  private static final int MANY = 10_000;

  private final Nodes nodes = new Nodes();
  private final Recorder receiverEvents = new Recorder();
  private final Recorder senderEvents = new Recorder();

  @AfterEach
  void close() {
    nodes.close();
  }

  @Test
  void deliversAllOfManyMessages() throws Exception {
    var receiver = nodes.start(Nodes.MUTUAL_TLS, receiverEvents);
    var sender = nodes.start(Nodes.MUTUAL_TLS, senderEvents);
    byte[] message = new byte[1_000];
    for (int i = 0; i < MANY; i++) {
      sender.sendUni(receiver.localAddress(), message);
    }
    await().untilAsserted(() -> assertThat(receiverEvents.frameCount).hasValue(MANY));
    await().untilAsserted(() -> assertThat(sender.stats().uniSent()).isEqualTo(MANY));
    assertThat(sender.stats().uniDropped()).isZero();
  }

  @Test
  void closeDeliversQueuedMessages() throws Exception {
    var receiver = nodes.start(Nodes.MUTUAL_TLS, receiverEvents);
    var sender =
        nodes.start(
            Nodes.longTimeouts(Nodes.TIMEOUT, Nodes.TIMEOUT), Nodes.MUTUAL_TLS, senderEvents);
    byte[] message = new byte[50_000];
    for (int i = 0; i < 100; i++) {
      sender.sendUni(receiver.localAddress(), message);
    }
    sender.close();
    await().untilAsserted(() -> assertThat(receiverEvents.frameCount).hasValue(100));
    await().untilAsserted(() -> assertThat(receiver.stats().openInbound()).isZero());
    sender.sendUni(receiver.localAddress(), message);
    assertThat(sender.stats().uniDropped()).isEqualTo(1);
  }

  @Test
  void slowReaderBlocksTheWriter() throws Exception {
    var startReading = new CountDownLatch(1);
    var read = new AtomicInteger();
    var slow =
        new Recorder(stream -> {
          startReading.await();
          while (stream.read(Nodes.TIMEOUT) != null) {
            read.incrementAndGet();
          }
          stream.finish();
        });
    var receiver = nodes.start(Nodes.MUTUAL_TLS, slow);
    var sender = nodes.start(Nodes.MUTUAL_TLS, senderEvents);
    try (var stream = sender.openBi(receiver.localAddress(), Nodes.TIMEOUT)) {
      byte[] frame = new byte[64 << 10];
      int written = 0;
      try {
        for (; written < 1_000; written++) {
          stream.write(frame, Duration.ofMillis(300));
        }
      } catch (SocketTimeoutException stopped) {
        assertThat(stopped).hasMessageContaining("accepted no data");
      }
      // Only two buffers and QUIC's window were filled, far less than the 64 MB offered.
      assertThat(written * frame.length).isLessThan(8 << 20);

      startReading.countDown();
      stream.write(frame, Nodes.TIMEOUT);
      stream.finish();
      assertThat(stream.read(Nodes.TIMEOUT)).isNull();
      assertThat(read).hasValue(written + 1);
    }
  }

  @Test
  void deadPeerNeitherBlocksSendersNorIsDialedPerMessage() throws Exception {
    var sender =
        nodes.start(
            Nodes.longTimeouts(Duration.ofSeconds(5), Duration.ofSeconds(2)),
            Nodes.MUTUAL_TLS,
            senderEvents);
    var alive = nodes.start(Nodes.MUTUAL_TLS, receiverEvents);
    try (var silentSocket = new DatagramSocket(Nodes.anyPort())) {
      var dead = new InetSocketAddress(silentSocket.getLocalAddress(), silentSocket.getLocalPort());
      for (int i = 0; i < 1_000; i++) {
        sender.sendUni(dead, bytes("lost"));
        sender.sendDatagram(dead, bytes("lost"));
      }
      assertThat(senderEvents.unreachable).as("sending did not wait for the dial").isEmpty();
      sender.sendUni(alive.localAddress(), bytes("hello"));
      await().untilAsserted(() -> assertThat(receiverEvents.frames).containsExactly("hello"));

      assertThatThrownBy(() -> sender.openBi(dead, Duration.ofMillis(50)))
          .isInstanceOf(SocketTimeoutException.class);
      await()
          .untilAsserted(() ->
              assertThat(senderEvents.unreachable)
                  .extracting(Unreachable::reason)
                  .containsExactly(Reason.NO_ANSWER));
      assertThat(sender.stats().dials()).isEqualTo(2);
      assertThat(sender.stats().uniDropped()).isEqualTo(1_000);
      assertThat(sender.stats().datagramsDropped()).isEqualTo(1_000);
      assertThatThrownBy(() -> sender.openBi(dead, Nodes.TIMEOUT)).isInstanceOf(IOException.class);
    }
  }

  @Test
  void reconnectsToPeerThatRestartsAtSameAddress() throws Exception {
    var sender = nodes.start(Nodes.MUTUAL_TLS, senderEvents);
    var first = nodes.start(Nodes.MUTUAL_TLS, receiverEvents);
    var address = first.localAddress();
    sender.sendUni(address, bytes("to the first"));
    await().untilAsserted(() -> assertThat(receiverEvents.frames).containsExactly("to the first"));
    first.close();

    var second = new Recorder();
    nodes.start(Nodes.config(address), Nodes.MUTUAL_TLS, second);
    await()
        .untilAsserted(() -> {
          sender.sendUni(address, bytes("to the second"));
          assertThat(second.frames).contains("to the second");
        });
  }

  @Test
  void detectsSilentPeerBeforeTheIdleTimeout() throws Exception {
    var sender = nodes.startWithShortTimeouts(Nodes.MUTUAL_TLS, senderEvents);
    var first = nodes.start(Nodes.MUTUAL_TLS, receiverEvents);
    try (var relay = new UdpRelay(first.localAddress())) {
      await()
          .untilAsserted(() -> {
            sender.sendUni(relay.address(), bytes("before"));
            assertThat(receiverEvents.frames).contains("before");
          });

      relay.cut();
      sender.sendUni(relay.address(), bytes("into the void"));
      await()
          .untilAsserted(() ->
              assertThat(senderEvents.unreachable)
                  .extracting(Unreachable::reason)
                  .contains(Reason.SILENT));

      var second = new Recorder();
      relay.restore(nodes.start(Nodes.MUTUAL_TLS, second).localAddress());
      await()
          .untilAsserted(() -> {
            sender.sendUni(relay.address(), bytes("after"));
            assertThat(second.frames).contains("after");
          });
    }
  }

  @Test
  void dropsAndCountsMessagesQueuedForSilentPeer() throws Exception {
    var sender = nodes.startWithShortTimeouts(Nodes.MUTUAL_TLS, senderEvents);
    var receiver = nodes.start(Nodes.MUTUAL_TLS, receiverEvents);
    try (var relay = new UdpRelay(receiver.localAddress())) {
      var offered = new AtomicInteger();
      await()
          .untilAsserted(() -> {
            offered.incrementAndGet();
            sender.sendUni(relay.address(), bytes("before"));
            assertThat(receiverEvents.frames).contains("before");
          });

      relay.cut();
      for (int i = 0; i < 100; i++) {
        offered.incrementAndGet();
        sender.sendUni(relay.address(), new byte[50_000]);
      }
      await()
          .untilAsserted(() ->
              assertThat(senderEvents.unreachable)
                  .extracting(Unreachable::reason)
                  .contains(Reason.SILENT));
      await()
          .untilAsserted(() -> {
            TransportStats stats = sender.stats();
            assertThat(stats.uniSent() + stats.uniDropped()).isEqualTo(offered.get());
          });
    }
  }

  @Test
  void dropsAndCountsDatagramAboveThePathMtu() throws Exception {
    var receiver = nodes.start(Nodes.MUTUAL_TLS, receiverEvents);
    var sender = nodes.start(Nodes.MUTUAL_TLS, senderEvents);
    byte[] fits = bytes("x".repeat(Nodes.config(Nodes.anyPort()).datagramBytesMax()));
    sender.sendDatagram(receiver.localAddress(), new byte[3_000]);
    sender.sendDatagram(receiver.localAddress(), fits);
    await().untilAsserted(() -> assertThat(receiverEvents.datagrams).hasSize(1));
    assertThat(receiverEvents.datagrams.getFirst()).hasSize(fits.length);
    assertThat(sender.stats().datagramsDropped()).isEqualTo(1);
  }

  @Test
  void keepsIdleConnectionAlive() throws Exception {
    var receiver = nodes.start(Nodes.MUTUAL_TLS, receiverEvents);
    var idle = Duration.ofSeconds(2);
    var sender = nodes.start(Nodes.LONG_TIMEOUTS.withIdle(idle), Nodes.MUTUAL_TLS, senderEvents);
    sender.sendUni(receiver.localAddress(), bytes("first"));
    await().untilAsserted(() -> assertThat(receiverEvents.frames).hasSize(1));
    await().during(idle.multipliedBy(2)).until(() -> sender.stats().openOutgoing() == 1);
    assertThat(sender.stats().dials()).isEqualTo(1);
  }

  @Test
  void appliesNewMtuAndTimeoutsToEstablishedPeers() throws Exception {
    var receiver = nodes.start(Nodes.MUTUAL_TLS, receiverEvents);
    var sender = nodes.start(Nodes.MUTUAL_TLS, senderEvents);
    try (var relay = new UdpRelay(receiver.localAddress())) {
      sender.sendUni(relay.address(), bytes("first"));
      await().untilAsserted(() -> assertThat(receiverEvents.frames).hasSize(1));

      relay.limitPacketSize(TransportConfig.MTU_BYTES_MIN);
      var narrow =
          new TransportConfig(
              Nodes.anyPort(),
              Nodes.anyPort(),
              TransportConfig.MTU_BYTES_MIN,
              new TransportTimes(
                  Nodes.TIMEOUT,
                  Duration.ofSeconds(2),
                  Duration.ofSeconds(2),
                  Duration.ofSeconds(1),
                  Duration.ofMillis(1),
                  Duration.ofMillis(5),
                  Duration.ofMillis(5),
                  Duration.ofSeconds(2)),
              TransportLimits.DEFAULT,
              false);
      receiver.reconfigure(narrow);
      sender.reconfigure(narrow);
      await()
          .untilAsserted(() -> {
            sender.sendUni(relay.address(), new byte[20_000]);
            assertThat(receiverEvents.frameCount.get()).isGreaterThan(1);
          });
      await().until(() -> sender.stats().openOutgoing() == 0);
      assertThat(senderEvents.unreachable).isEmpty();
    }
  }

  @Test
  void nothingIsDeliveredAfterARejectedFrame() throws Exception {
    var server =
        new Recorder(stream -> {
          stream.read(Nodes.TIMEOUT);
          stream.write(bytes("one"), Nodes.TIMEOUT);
          stream.write(bytes("too large"), Nodes.TIMEOUT);
          stream.write(bytes("two"), Nodes.TIMEOUT);
          stream.finish();
        });
    var address = nodes.start(Nodes.MUTUAL_TLS, server).localAddress();
    try (var stream = nodes.start(Nodes.MUTUAL_TLS, senderEvents).openBi(address, Nodes.TIMEOUT)) {
      stream.setFrameAdmission(size -> size <= 3);
      stream.write(bytes("start"), Nodes.TIMEOUT);
      assertThat(stream.read(Nodes.TIMEOUT)).isEqualTo(bytes("one"));
      assertThatThrownBy(() -> stream.read(Nodes.TIMEOUT)).hasMessageContaining("no memory");
    }
  }

  @Test
  void resetStreamFailsAtThePeer() throws Exception {
    var receiver =
        nodes.start(
            Nodes.MUTUAL_TLS,
            new Recorder(stream -> {
              stream.read(Nodes.TIMEOUT);
              stream.reset();
            }));
    var sender = nodes.start(Nodes.MUTUAL_TLS, senderEvents);
    try (var stream = sender.openBi(receiver.localAddress(), Nodes.TIMEOUT)) {
      stream.write(bytes("anyone?"), Nodes.TIMEOUT);
      assertThatThrownBy(() -> stream.read(Nodes.TIMEOUT))
          .isInstanceOf(IOException.class)
          .isNotInstanceOf(SocketTimeoutException.class);
    }
  }

  @Test
  void bidirectionalStreamPreservesFrameOrder() throws Exception {
    var receiver =
        nodes.start(
            Nodes.MUTUAL_TLS,
            new Recorder(stream -> {
              for (int i = 0; i < MANY; i++) {
                stream.write(bytes("frame " + i), Nodes.TIMEOUT);
              }
              stream.write(new byte[5 << 20], Nodes.TIMEOUT);
              stream.finish();
            }));
    var sender = nodes.start(Nodes.MUTUAL_TLS, senderEvents);
    try (var stream = sender.openBi(receiver.localAddress(), Nodes.TIMEOUT)) {
      stream.finish();
      for (int i = 0; i < MANY; i++) {
        assertThat(stream.read(Nodes.TIMEOUT)).isEqualTo(bytes("frame " + i));
      }
      assertThat(stream.read(Nodes.TIMEOUT)).hasSize(5 << 20);
      assertThat(stream.read(Nodes.TIMEOUT)).isNull();
    }
  }
}
