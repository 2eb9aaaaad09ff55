package dev.verdigris.net;

import static dev.verdigris.net.Nodes.await;
import static dev.verdigris.net.Recorder.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.codec.quic.QuicStreamType;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Nodes speak for months: what is over must leave nothing behind.
class LongLifeTest {
  private static final byte[] TOO_LARGE_TO_SHARE = new byte[StreamPool.MESSAGE_BYTES_MAX + 1];
  private static final byte[] SIGN_OF_LIFE = {InboundConnection.LANE_PAYLOAD, 1};
  private static final int STREAMS_PER_CONNECTION = 2 * ConnectionRecyclePolicy.STREAMS_PER_BROKEN;

  private final Nodes nodes = new Nodes();
  private final Recorder told = new Recorder();
  private final Recorder heard =
      new Recorder(
          stream -> {
            for (byte[] frame = stream.read(Nodes.SOON);
                frame != null;
                frame = stream.read(Nodes.SOON)) {
              stream.write(frame, Nodes.SOON);
            }
            stream.finish();
          });

  private int sent;

  @AfterEach
  void close() {
    nodes.close();
  }

  @Test
  void theStreamOfAMessageIsClosedOnceItIsRead() throws Exception {
    var receiver = nodes.start(Nodes.MUTUAL, heard);
    var sender = nodes.start(Nodes.MUTUAL, told);

    send(sender, receiver, 100);

    await().untilAsserted(() -> assertThat(heard.frameCount).hasValue(100));
    await().untilAsserted(() -> assertThat(receiver.stats().openStreams()).isZero());
  }

  /// As most syncs end.
  @Test
  void aConversationThatIsLeftBeforeThePeersEndCostsTheConnectionNothing() throws Exception {
    var receiver = nodes.start(Nodes.MUTUAL, heard);
    var sender = startShortLived();

    for (int i = 1; i < STREAMS_PER_CONNECTION; i++) {
      try (var stream = sender.openBi(receiver.localAddress(), Nodes.SOON)) {
        stream.write(bytes("that is all"), Nodes.SOON);
        stream.finish();
      }
    }

    await()
        .untilAsserted(
            () -> {
              assertThat(receiver.stats().biAccepted()).isEqualTo(STREAMS_PER_CONNECTION - 1);
              assertThat(receiver.stats().openStreams()).isZero();
              assertThat(sender.stats().openStreams()).isZero();
            });
    assertThat(sender.stats().dials()).isEqualTo(1);
  }

  @Test
  void aConversationThatThePeerNeverEndsIsBrokenOff() throws Exception {
    var receiver = nodes.start(hasty(), Nodes.MUTUAL, new Recorder(BiStream::finish));
    try (var peer = new RawPeer(Nodes.MUTUAL, receiver.localAddress())) {
      peer.write(QuicStreamType.BIDIRECTIONAL, new byte[1], false);

      awaitNoStreams(receiver, peer);
    }
  }

  /// As nodes of earlier releases do.
  @Test
  void aConversationWhosePeerDoesNotTakeOurEndIsBrokenOff() throws Exception {
    var refused = new CountDownLatch(1);
    var receiver =
        nodes.start(
            hasty(),
            Nodes.MUTUAL,
            new Recorder(
                stream -> {
                  refused.await();
                  stream.finish();
                }));
    try (var peer = new RawPeer(Nodes.MUTUAL, receiver.localAddress())) {
      peer.write(QuicStreamType.BIDIRECTIONAL, new byte[FrameReader.PREFIX_BYTES], true)
          .shutdownInput(CloseCode.ABANDONED)
          .sync();
      peer.datagram(SIGN_OF_LIFE);
      await().until(() -> receiver.stats().datagramsReceived() == 1);

      refused.countDown();

      awaitNoStreams(receiver, peer);
    }
  }

  @Test
  void aWornConnectionIsReplacedWithoutALoss() throws Exception {
    var receiver = nodes.start(Nodes.MUTUAL, heard);
    var sender = startShortLived();

    await()
        .pollInterval(Duration.ofMillis(1))
        .until(
            () -> {
              send(sender, receiver, 10);
              return sender.stats().dials() >= 3;
            });

    await()
        .untilAsserted(
            () -> {
              assertThat(receiver.stats().openInbound()).isEqualTo(1);
              assertThat(sender.stats().uniSent()).isEqualTo(sent);
              assertThat(heard.frameCount).hasValue(sent);
            });
    assertThat(told.reachable).hasSize(1);
    assertThat(told.unreachable).isEmpty();
  }

  @Test
  void aConversationKeepsTheConnectionThatWasReplaced() throws Exception {
    var receiver = nodes.start(Nodes.MUTUAL, heard);
    var sender = startShortLived();

    try (var stream = sender.openBi(receiver.localAddress(), Nodes.SOON)) {
      sender.sendDatagram(receiver.localAddress(), bytes("on the first"));
      await().until(() -> !heard.connections.isEmpty());
      send(sender, receiver, STREAMS_PER_CONNECTION);
      await()
          .until(
              () -> {
                sender.sendDatagram(receiver.localAddress(), bytes("on which?"));
                return !heard.connections.getLast().equals(heard.connections.getFirst());
              });
      await()
          .during(Duration.ofMillis(300)) // in which it would have ended
          .until(() -> receiver.stats().openInbound() == 2);

      stream.write(bytes("still there"), Nodes.SOON);
      assertThat(stream.read(Nodes.SOON)).isEqualTo(bytes("still there"));
      stream.finish();
    }

    await().untilAsserted(() -> assertThat(receiver.stats().openInbound()).isEqualTo(1));
  }

  @Test
  void conversationsThatBreakOffWearAConnectionOutSooner() throws Exception {
    var receiver = nodes.start(Nodes.MUTUAL, new Recorder(BiStream::reset));
    var sender = startShortLived();

    for (int i = 0; i < STREAMS_PER_CONNECTION / ConnectionRecyclePolicy.STREAMS_PER_BROKEN; i++) {
      try (var stream = sender.openBi(receiver.localAddress(), Nodes.SOON)) {
        stream.write(bytes("anyone?"), Nodes.SOON);
        assertThatThrownBy(() -> stream.read(Nodes.SOON)).isInstanceOf(IOException.class);
      }
    }

    await().untilAsserted(() -> assertThat(sender.stats().dials()).isEqualTo(2));
  }

  @Test
  void aWornConnectionServesOnWhileThePeerTakesNoOther() throws Exception {
    var receiver = nodes.start(Nodes.MUTUAL, heard);
    var sender = startShortLived();
    send(sender, receiver, 1);
    await().untilAsserted(() -> assertThat(heard.frameCount).hasValue(1));
    receiver.use(Nodes.mutual(Nodes.newAuthority()));

    send(sender, receiver, STREAMS_PER_CONNECTION);
    await().until(() -> sender.stats().dialsFailed() > 0);
    send(sender, receiver, 1);

    await().untilAsserted(() -> assertThat(heard.frameCount).hasValue(sent));
    assertThat(told.unreachable).isEmpty();
  }

  @Test
  void aConnectionIsWornOutIfThePeerGoesOnAllowingNoConversationThoughNoneIsOpen() {
    var wear = new ConnectionRecyclePolicy(STREAMS_PER_CONNECTION, Duration.ofNanos(10), 0);
    wear.conversationOpened();
    assertThat(wear.isWornOut(0, 100)).isFalse();

    wear.conversationClosed(true);

    assertThat(wear.isWornOut(0, 109)).isFalse();
    assertThat(wear.isWornOut(0, 110)).isTrue();
    assertThat(wear.isWornOut(1, 111)).isFalse();
  }

  /// Keeps the connection up meanwhile, as its end would close all streams.
  private static void awaitNoStreams(QuicTransport receiver, RawPeer peer) {
    await()
        .untilAsserted(
            () -> {
              peer.datagram(SIGN_OF_LIFE);
              assertThat(receiver.stats().biAccepted()).isEqualTo(1);
              assertThat(receiver.stats().openStreams()).isZero();
            });
    assertThat(peer.isConnected()).isTrue();
  }

  private static TransportTimes hasty() {
    TransportTimes patient = Nodes.PATIENT;
    return new TransportTimes(
        patient.connect(),
        Duration.ofSeconds(5),
        Duration.ofSeconds(5),
        patient.sample(),
        patient.unused(),
        patient.backoffMin(),
        patient.backoffMax(),
        patient.drain());
  }

  private void send(QuicTransport from, QuicTransport to, int messages) {
    for (int i = 0; i < messages; i++) {
      from.sendUni(to.localAddress(), TOO_LARGE_TO_SHARE);
      sent++;
    }
  }

  /// One whose connections wear out soon, and that looks at them often.
  private QuicTransport startShortLived() throws IOException, InterruptedException {
    TransportLimits usual = TransportLimits.DEFAULT;
    var limits =
        new TransportLimits(
            usual.peers(),
            usual.inboundConnections(),
            usual.uniStreams(),
            usual.biStreams(),
            usual.biStreamsTotal(),
            usual.uniFrameBytes(),
            usual.biFrameBytes(),
            usual.unfinishedBytes(),
            usual.queuedDatagrams(),
            Integer.MAX_VALUE,
            usual.uniBytesInFlight(),
            usual.biBufferedBytes(),
            usual.waitingOpens(),
            STREAMS_PER_CONNECTION);
    TransportTimes patient = Nodes.PATIENT;
    var times =
        new TransportTimes(
            patient.connect(),
            patient.idle(),
            patient.silence(),
            Duration.ofMillis(20),
            patient.unused(),
            patient.backoffMin(),
            patient.backoffMax(),
            patient.drain());
    return nodes.start(
        TransportConfig.at(Nodes.anyPort()).withTimes(times).withLimits(limits),
        Nodes.MUTUAL,
        told);
  }
}
