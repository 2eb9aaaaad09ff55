package dev.verdigris.net;

import static dev.verdigris.net.Nodes.await;
import static dev.verdigris.net.Recorder.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.net.MalformedFrameException.Reason;
import io.netty.handler.codec.quic.QuicStreamType;
import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class MalformedInputTest {
  private final Nodes nodes = new Nodes();
  private final Recorder receiverEvents =
      new Recorder(stream -> {
        while (stream.read(Nodes.TIMEOUT) != null) {
          // reads until the peer finishes or resets the stream
        }
        stream.finish();
      });
  private QuicTransport receiver;
  private RawPeer peer;

  @BeforeEach
  void connect() throws Exception {
    receiver = nodes.start(Nodes.MUTUAL_TLS, receiverEvents);
    peer = new RawPeer(Nodes.MUTUAL_TLS, receiver.localAddress());
  }

  @AfterEach
  void close() {
    peer.close();
    nodes.close();
  }

  @ParameterizedTest
  @EnumSource(QuicStreamType.class)
  void oversizedFrameAbortsOnlyItsStream(QuicStreamType type) throws Exception {
    peer.write(type, ByteBuffer.allocate(4).putInt(Integer.MAX_VALUE).array(), false);
    assertRejectedOnce(Reason.OVERSIZED);
  }

  @ParameterizedTest
  @EnumSource(QuicStreamType.class)
  void lengthAboveIntegerRangeIsOversized(QuicStreamType type) throws Exception {
    peer.write(type, new byte[] {-1, -1, -1, -1}, false);
    assertRejectedOnce(Reason.OVERSIZED);
  }

  @ParameterizedTest
  @EnumSource(QuicStreamType.class)
  void streamThatEndsInsideAFrameIsTruncated(QuicStreamType type) throws Exception {
    peer.write(type, new byte[] {0, 0, 0, 9, 'h', 'a', 'l', 'f'}, true);
    assertRejectedOnce(Reason.TRUNCATED);
  }

  @Test
  void bidirectionalStreamWithoutEndMarkerIsTruncated() throws Exception {
    peer.write(QuicStreamType.BIDIRECTIONAL, new byte[] {0, 0, 0, 1, 'x'}, true);
    assertRejectedOnce(Reason.TRUNCATED);
  }

  @Test
  void rejectsEmptyFrameOnUnidirectionalStream() throws Exception {
    peer.write(QuicStreamType.UNIDIRECTIONAL, new byte[4], true);
    assertRejectedOnce(Reason.EMPTY);
  }

  @Test
  void frameRejectedByTheHandlerAbortsOnlyItsStream() throws Exception {
    peer.write(QuicStreamType.UNIDIRECTIONAL, frame("nonsense"), false);
    assertRejectedOnce(Reason.REJECTED);
  }

  @Test
  void ignoresDatagramsOfUnknownType() throws Exception {
    peer.datagram(new byte[] {77, 1, 2, 3});
    peer.datagram(new byte[] {Datagrams.PAYLOAD, 'o', 'k'});
    await().untilAsserted(() -> assertThat(receiverEvents.datagrams).containsExactly("ok"));
    assertThat(peer.isConnected()).isTrue();
  }

  @Test
  void randomBytesNeverHarmTheConnection() throws Exception {
    long seed = System.nanoTime();
    var random = new Random(seed);
    for (int i = 0; i < 60; i++) {
      byte[] garbage = new byte[random.nextInt(200)];
      random.nextBytes(garbage);
      var type =
          random.nextBoolean() ? QuicStreamType.UNIDIRECTIONAL : QuicStreamType.BIDIRECTIONAL;
      peer.awaitStreamCredit(type);
      peer.write(type, garbage, true);
      peer.datagram(garbage.length == 0 ? new byte[1] : garbage);
    }
    peer.awaitStreamCredit(QuicStreamType.UNIDIRECTIONAL);
    peer.write(QuicStreamType.UNIDIRECTIONAL, frame("alive"), true);
    await()
        .alias("seed " + seed)
        .untilAsserted(() -> assertThat(receiverEvents.frames).contains("alive"));
    assertThat(peer.isConnected()).as("seed %d", seed).isTrue();
  }

  @Test
  void closesConnectionAfterTooManyMalformedStreams() throws Exception {
    for (int i = 0; i <= InboundConnection.REJECTED_STREAMS_MAX && peer.isConnected(); i++) {
      peer.write(QuicStreamType.UNIDIRECTIONAL, frame("nonsense"), true);
    }
    await().untilAsserted(() -> assertThat(peer.isConnected()).isFalse());
  }

  private void assertRejectedOnce(Reason reason) throws Exception {
    await().untilAsserted(() -> assertThat(receiver.stats().malformed()).containsEntry(reason, 1L));
    peer.write(QuicStreamType.UNIDIRECTIONAL, frame("unharmed"), true);
    await().untilAsserted(() -> assertThat(receiverEvents.frames).containsExactly("unharmed"));
    long rejected = receiver.stats().malformed().values().stream().mapToLong(n -> n).sum();
    assertThat(rejected).isEqualTo(1);
  }

  private static byte[] frame(String text) {
    byte[] body = bytes(text);
    return ByteBuffer.allocate(4 + body.length).putInt(body.length).put(body).array();
  }
}
