package dev.verdigris.net;

import static dev.verdigris.net.Nodes.await;
import static dev.verdigris.net.Recorder.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DialTimeoutsTest {
  private static final InetSocketAddress PEER = Nodes.anyPort();
  private static final Duration CONNECT_TIMEOUT = Duration.ofNanos(5);

  private final DialTimeouts timeouts = new DialTimeouts();

  @Test
  void onlyRepeatedAndRecentReportsCount() {
    for (long now : new long[] {0, 100, 200, 205}) {
      timeouts.addReport(PEER, CONNECT_TIMEOUT, now);
      assertThat(timeouts.reporters(now)).isEmpty();
    }

    timeouts.addReport(PEER, CONNECT_TIMEOUT, 210);

    assertThat(timeouts.reporters(210)).containsExactly(PEER);
    assertThat(timeouts.reporters(300)).isEmpty();
  }

  @Test
  @Tag("long")
  void nodeBehindAFirewallKnowsThePeerThatCannotDialItUntilThatConnects() throws Exception {
    try (var nodes = new Nodes()) {
      var peer = nodes.startWithShortTimeouts(Nodes.MUTUAL_TLS, new Recorder());
      var node = nodes.start(Nodes.MUTUAL_TLS, new Recorder());
      var isOpen = new AtomicBoolean();
      node.filterPackets((sender, _) -> isOpen.get() || sender.equals(peer.localAddress()));

      await().until(() -> hasReporterAfterPings(node, peer));
      assertThat(node.peersUnableToDial()).containsExactly(peer.localAddress());
      assertThat(peer.peersUnableToDial()).isEmpty();

      isOpen.set(true);
      await().until(() -> !hasReporterAfterPings(node, peer));
    }
  }

  @Test
  @Tag("long")
  void peerThatRespondsButDoesNotFinishTheHandshakeIsNotSilent() throws Exception {
    try (var nodes = new Nodes()) {
      var events = new Recorder();
      var node = nodes.startWithShortTimeouts(Nodes.MUTUAL_TLS, events);
      var slow = nodes.start(Nodes.MUTUAL_TLS, new Recorder());
      // Each dial gets only the first packet of the response.
      var answeredDial = new AtomicLong();
      node.filterPackets((_, _) -> {
        long dial = node.stats().dials();
        return answeredDial.getAndSet(dial) != dial;
      });

      await()
          .untilAsserted(() -> {
            node.sendDatagram(slow.localAddress(), bytes("ping"));
            assertThat(events.unreachable)
                .extracting(Unreachable::reason)
                .contains(Unreachable.Reason.SLOW_HANDSHAKE);
          });
    }
  }

  private static boolean hasReporterAfterPings(QuicTransport node, QuicTransport peer) {
    node.sendDatagram(peer.localAddress(), bytes("ping"));
    peer.sendDatagram(node.localAddress(), bytes("ping"));
    return !node.peersUnableToDial().isEmpty();
  }
}
