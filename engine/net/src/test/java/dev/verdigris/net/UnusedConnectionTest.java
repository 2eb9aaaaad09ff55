package dev.verdigris.net;

import static dev.verdigris.net.Nodes.MUTUAL_TLS;
import static dev.verdigris.net.Nodes.await;
import static dev.verdigris.net.Recorder.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests that connections are closed when they are unused or too many, and that nothing is lost.
class UnusedConnectionTest {
  private static final Duration UNUSED = Duration.ofMillis(20);

  private final Nodes nodes = new Nodes();
  private final Recorder sent = new Recorder();
  private final Recorder received =
      new Recorder(stream -> {
        for (byte[] frame = stream.read(Nodes.TIMEOUT);
            frame != null;
            frame = stream.read(Nodes.TIMEOUT)) {
          stream.write(frame, Nodes.TIMEOUT);
        }
        stream.finish();
      });

  @AfterEach
  void close() {
    nodes.close();
  }

  @Test
  void messageSentWhileTheConnectionClosesArrivesAndNoFailureIsReported() throws Exception {
    var receiver = nodes.start(MUTUAL_TLS, received);
    var sender = nodes.start(times(Nodes.TIMEOUT, UNUSED), MUTUAL_TLS, sent);

    for (int round = 1; round <= 5; round++) {
      int expected = round;
      sender.sendUni(receiver.localAddress(), bytes("message"));
      await()
          .pollInterval(Duration.ofMillis(1))
          .until(() -> received.frames.size() == expected && sender.stats().openOutgoing() == 0);
    }

    await().until(() -> receiver.stats().openInbound() == 0);
    assertThat(sender.stats().dials()).isEqualTo(5);
    assertThat(sent.unreachable).isEmpty();
    assertThat(received.unreachable).isEmpty();
  }

  @Test
  void silentStreamKeepsItsConnectionOpen() throws Exception {
    var receiver = nodes.start(MUTUAL_TLS, received);
    var sender = nodes.start(times(Nodes.TIMEOUT, UNUSED), MUTUAL_TLS, sent);

    try (var stream = sender.openBi(receiver.localAddress(), Nodes.TIMEOUT)) {
      stream.write(bytes("first"), Nodes.TIMEOUT);
      await().during(UNUSED.multipliedBy(10)).until(() -> sender.stats().openOutgoing() == 1);
      stream.write(bytes("second"), Nodes.TIMEOUT);
      stream.finish();
      assertThat(stream.read(Nodes.TIMEOUT)).isEqualTo(bytes("first"));
      assertThat(stream.read(Nodes.TIMEOUT)).isEqualTo(bytes("second"));
    }

    await().until(() -> receiver.stats().openInbound() == 0);
  }

  @Test
  void limitEvictsTheLeastRecentlyUsedConnectionsInBothDirections() throws Exception {
    var limited = start(2, sent);
    var oldInbound = start(8, received);
    var oldOutbound = start(8, received);
    var recent = List.of(start(8, received), start(8, received));
    oldInbound.sendUni(limited.localAddress(), bytes("in"));
    limited.sendUni(oldOutbound.localAddress(), bytes("out"));
    await().until(() -> sent.frames.size() == 1 && received.frames.size() == 1);

    recent.forEach(each -> limited.sendUni(each.localAddress(), bytes("recent")));

    await()
        .until(() -> limited.stats().openInbound() == 0 && oldOutbound.stats().openInbound() == 0);
    assertThat(recent).allMatch(each -> each.stats().openInbound() == 1);
    assertThat(sent.unreachable).isEmpty();
    assertThat(received.unreachable).isEmpty();
  }

  private QuicTransport start(int connections, Recorder events)
      throws IOException, InterruptedException {
    return nodes.start(
        TransportConfig.at(Nodes.anyPort())
            .withTimes(times(Duration.ofSeconds(3), Nodes.TIMEOUT.multipliedBy(2)))
            .withLimits(TransportLimits.DEFAULT.withConnections(connections)),
        MUTUAL_TLS,
        events);
  }

  private static TransportTimes times(Duration ackTimeout, Duration unused) {
    TransportTimes base = Nodes.LONG_TIMEOUTS;
    return new TransportTimes(
        base.connectTimeout(),
        base.idleTimeout(),
        ackTimeout,
        Duration.ofMillis(10),
        unused,
        base.backoffMin(),
        base.backoffMax(),
        base.drainTimeout());
  }
}
