package dev.verdigris.net;

import static dev.verdigris.net.Nodes.await;
import static dev.verdigris.net.Recorder.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.net.tls.TlsIdentity;
import io.netty.handler.codec.quic.QuicStreamType;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Connections last for months, so finished streams must not leak memory.
class LongLivedConnectionTest {
  private static final byte[] TOO_LARGE_TO_SHARE = new byte[StreamPool.MESSAGE_BYTES_MAX + 1];
  private static final byte[] HEARTBEAT = {Datagrams.PAYLOAD, 1};
  private static final int STREAMS_PER_CONNECTION =
      2 * ConnectionRecyclePolicy.ABORTED_STREAM_WEIGHT;

  private final Nodes nodes = new Nodes();
  private final Recorder senderEvents = new Recorder();
  private final Recorder receiverEvents =
      new Recorder(stream -> {
        for (byte[] frame = stream.read(Nodes.TIMEOUT);
            frame != null;
            frame = stream.read(Nodes.TIMEOUT)) {
          stream.write(frame, Nodes.TIMEOUT);
        }
        stream.finish();
      });

  private int sent;

  @AfterEach
  void close() {
    nodes.close();
  }

  @Test
  @Tag("long")
  void reconnectsAfterAPauseInWhichThePeerMayHaveClosedTheConnection() throws Exception {
    var receiver = nodes.start(Nodes.MUTUAL_TLS, receiverEvents);
    var times = Nodes.LONG_TIMEOUTS.withIdle(Duration.ofSeconds(10));
    var sender = nodes.start(times, Nodes.MUTUAL_TLS, senderEvents);
    sender.sendUni(receiver.localAddress(), bytes("before"));
    await().until(() -> receiverEvents.frames.contains("before"));
    long dials = sender.stats().dials();

    // The next packet blocks the event loop for most of the idle timeout.
    var isPaused = new AtomicBoolean();
    sender.filterPackets((_, _) -> {
      if (isPaused.compareAndSet(false, true)) {
        new CompletableFuture<>().completeOnTimeout(true, 7, TimeUnit.SECONDS).join();
      }
      return true;
    });

    await()
        .untilAsserted(() -> {
          sender.sendUni(receiver.localAddress(), bytes("after"));
          assertThat(sender.stats().dials()).isGreaterThan(dials);
        });
  }

  @Test
  void closesUnidirectionalStreamAfterReadingIt() throws Exception {
    var receiver = nodes.start(Nodes.MUTUAL_TLS, receiverEvents);
    var sender = nodes.start(Nodes.MUTUAL_TLS, senderEvents);

    send(sender, receiver, 100);

    await().untilAsserted(() -> assertThat(receiverEvents.frameCount).hasValue(100));
    await().untilAsserted(() -> assertThat(receiver.stats().openStreams()).isZero());
  }

  /// Most syncs end this way.
  @Test
  void streamClosedBeforeThePeerFinishesDoesNotCountAsAborted() throws Exception {
    var receiver = nodes.start(Nodes.MUTUAL_TLS, receiverEvents);
    var sender = startShortLived();

    for (int i = 1; i < STREAMS_PER_CONNECTION; i++) {
      try (var stream = sender.openBi(receiver.localAddress(), Nodes.TIMEOUT)) {
        stream.write(bytes("that is all"), Nodes.TIMEOUT);
        stream.finish();
      }
    }

    await()
        .untilAsserted(() -> {
          assertThat(receiver.stats().biAccepted()).isEqualTo(STREAMS_PER_CONNECTION - 1);
          assertThat(receiver.stats().openStreams()).isZero();
          assertThat(sender.stats().openStreams()).isZero();
        });
    assertThat(sender.stats().dials()).isEqualTo(1);
  }

  @Test
  void abortsStreamThatThePeerNeverFinishes() throws Exception {
    var receiver =
        nodes.start(shortIdleTimeout(), Nodes.MUTUAL_TLS, new Recorder(BiStream::finish));
    try (var peer = new RawPeer(Nodes.MUTUAL_TLS, receiver.localAddress())) {
      peer.write(QuicStreamType.BIDIRECTIONAL, new byte[1], false);

      awaitNoStreams(receiver, peer);
    }
  }

  /// Nodes of earlier releases behave this way.
  @Test
  void abortsStreamWhosePeerStoppedReading() throws Exception {
    var inputShutDown = new CountDownLatch(1);
    var receiver =
        nodes.start(
            shortIdleTimeout(),
            Nodes.MUTUAL_TLS,
            new Recorder(stream -> {
              inputShutDown.await();
              stream.finish();
            }));
    try (var peer = new RawPeer(Nodes.MUTUAL_TLS, receiver.localAddress())) {
      peer.write(QuicStreamType.BIDIRECTIONAL, new byte[FrameReader.PREFIX_BYTES], true)
          .shutdownInput(CloseCode.ABANDONED)
          .sync();
      peer.datagram(HEARTBEAT);
      await().until(() -> receiver.stats().datagramsReceived() == 1);

      inputShutDown.countDown();

      awaitNoStreams(receiver, peer);
    }
  }

  @Test
  void recyclesConnectionWithoutLosingMessages() throws Exception {
    var receiver = nodes.start(Nodes.MUTUAL_TLS, receiverEvents);
    var sender = startShortLived();

    await()
        .pollInterval(Duration.ofMillis(1))
        .until(() -> {
          send(sender, receiver, 10);
          return sender.stats().dials() >= 3;
        });

    await()
        .untilAsserted(() -> {
          assertThat(receiver.stats().openInbound()).isEqualTo(1);
          assertThat(sender.stats().uniSent()).isEqualTo(sent);
          assertThat(receiverEvents.frameCount).hasValue(sent);
        });
    assertThat(senderEvents.reachable).hasSize(1);
    assertThat(senderEvents.unreachable).isEmpty();
  }

  @Test
  void openStreamKeepsReplacedConnectionAlive() throws Exception {
    var receiver = nodes.start(Nodes.MUTUAL_TLS, receiverEvents);
    var sender = startShortLived();

    try (var stream = sender.openBi(receiver.localAddress(), Nodes.TIMEOUT)) {
      sender.sendDatagram(receiver.localAddress(), bytes("on the first"));
      await().until(() -> !receiverEvents.connections.isEmpty());
      send(sender, receiver, STREAMS_PER_CONNECTION);
      await()
          .until(() -> {
            sender.sendDatagram(receiver.localAddress(), bytes("on which?"));
            return !receiverEvents
                .connections
                .getLast()
                .equals(receiverEvents.connections.getFirst());
          });
      await()
          .during(Duration.ofMillis(300)) // long enough for it to have closed
          .until(() -> receiver.stats().openInbound() == 2);

      stream.write(bytes("still there"), Nodes.TIMEOUT);
      assertThat(stream.read(Nodes.TIMEOUT)).isEqualTo(bytes("still there"));
      stream.finish();
    }

    await().untilAsserted(() -> assertThat(receiver.stats().openInbound()).isEqualTo(1));
  }

  @Test
  void abortedStreamsCauseEarlierRecycling() throws Exception {
    var receiver = nodes.start(Nodes.MUTUAL_TLS, new Recorder(BiStream::reset));
    var sender = startShortLived();

    for (int i = 0;
        i < STREAMS_PER_CONNECTION / ConnectionRecyclePolicy.ABORTED_STREAM_WEIGHT;
        i++) {
      try (var stream = sender.openBi(receiver.localAddress(), Nodes.TIMEOUT)) {
        stream.write(bytes("anyone?"), Nodes.TIMEOUT);
        assertThatThrownBy(() -> stream.read(Nodes.TIMEOUT)).isInstanceOf(IOException.class);
      }
    }

    await().untilAsserted(() -> assertThat(sender.stats().dials()).isEqualTo(2));
  }

  @Test
  void keepsOldConnectionWhileNewHandshakesFail() throws Exception {
    var receiver = nodes.start(Nodes.MUTUAL_TLS, receiverEvents);
    var sender = startShortLived();
    send(sender, receiver, 1);
    await().untilAsserted(() -> assertThat(receiverEvents.frameCount).hasValue(1));
    receiver.setIdentity(
        new TlsIdentity(
            Nodes.mutual(Nodes.newAuthority()).server(),
            Nodes.MUTUAL_TLS.authorities(),
            Nodes.MUTUAL_TLS.client()));

    send(sender, receiver, STREAMS_PER_CONNECTION);
    await().until(() -> sender.stats().dialsFailed() > 0);
    send(sender, receiver, 1);

    await().untilAsserted(() -> assertThat(receiverEvents.frameCount).hasValue(sent));
    assertThat(senderEvents.unreachable).isEmpty();
  }

  @Test
  void recyclesWhenThePeerAllowsNoStreamsAlthoughNoneIsOpen() {
    var policy = new ConnectionRecyclePolicy(STREAMS_PER_CONNECTION, Duration.ofNanos(10), 0);
    policy.biStreamOpened();
    assertThat(policy.shouldRecycle(0, 100)).isFalse();

    policy.biStreamClosed(true);

    assertThat(policy.shouldRecycle(0, 109)).isFalse();
    assertThat(policy.shouldRecycle(0, 110)).isTrue();
    assertThat(policy.shouldRecycle(1, 111)).isFalse();
  }

  /// Keeps the connection alive while waiting, because closing it would also close all streams.
  private static void awaitNoStreams(QuicTransport receiver, RawPeer peer) {
    await()
        .untilAsserted(() -> {
          peer.datagram(HEARTBEAT);
          assertThat(receiver.stats().biAccepted()).isEqualTo(1);
          assertThat(receiver.stats().openStreams()).isZero();
        });
    assertThat(peer.isConnected()).isTrue();
  }

  private static TransportTimes shortIdleTimeout() {
    TransportTimes base = Nodes.LONG_TIMEOUTS;
    return new TransportTimes(
        base.connectTimeout(),
        Duration.ofSeconds(5),
        Duration.ofSeconds(5),
        base.sampleInterval(),
        base.keepAliveLimit(),
        base.backoffMin(),
        base.backoffMax(),
        base.drainTimeout());
  }

  private void send(QuicTransport from, QuicTransport to, int messages) {
    for (int i = 0; i < messages; i++) {
      from.sendUni(to.localAddress(), TOO_LARGE_TO_SHARE);
      sent++;
    }
  }

  /// Starts a transport that recycles connections early and checks them often.
  private QuicTransport startShortLived() throws IOException, InterruptedException {
    TransportLimits defaults = TransportLimits.DEFAULT;
    var limits =
        new TransportLimits(
            defaults.peers(),
            defaults.inboundConnections(),
            defaults.uniStreams(),
            defaults.biStreams(),
            defaults.biStreamsTotal(),
            defaults.uniFrameBytes(),
            defaults.biFrameBytes(),
            defaults.unfinishedBytes(),
            defaults.queuedDatagrams(),
            Integer.MAX_VALUE,
            defaults.uniBytesInFlight(),
            defaults.biBufferedBytes(),
            defaults.waitingOpens(),
            STREAMS_PER_CONNECTION,
            defaults.connections());
    TransportTimes base = Nodes.LONG_TIMEOUTS;
    var times =
        new TransportTimes(
            base.connectTimeout(),
            base.idleTimeout(),
            base.ackTimeout(),
            Duration.ofMillis(20),
            base.keepAliveLimit(),
            base.backoffMin(),
            base.backoffMax(),
            base.drainTimeout());
    return nodes.start(
        TransportConfig.at(Nodes.anyPort()).withTimes(times).withLimits(limits),
        Nodes.MUTUAL_TLS,
        senderEvents);
  }
}
