package dev.verdigris.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Tests how soon a peer that has stopped responding is dialed again.
class ReconnectTest {
  private final Recorder sent = new Recorder();
  private final Recorder received = new Recorder();

  private static TransportTimes times(Duration connectTimeout) {
    TransportTimes base = Nodes.config(Nodes.anyPort()).times();
    return new TransportTimes(
        connectTimeout,
        base.idleTimeout(),
        base.ackTimeout(),
        base.sampleInterval(),
        base.keepAliveLimit(),
        base.backoffMin(),
        Duration.ofHours(1),
        base.drainTimeout());
  }

  @Test
  void backoffDoesNotGrowWhileDialsTimeOut() throws Exception {
    try (var nodes = new Nodes();
        var relay = new UdpRelay(nodes.start(Nodes.MUTUAL_TLS, received).localAddress())) {
      relay.cut();
      QuicTransport sender = nodes.start(times(Duration.ofMillis(10)), Nodes.MUTUAL_TLS, sent);
      InetSocketAddress address = relay.address();

      // Doubling 20 ms would take more than five minutes.
      Nodes.await()
          .until(() -> {
            sender.sendDatagram(address, Recorder.bytes("ping"));
            return sent.unreachable.size() >= 15;
          });
    }
  }

  @Test
  void restartReplacesAnyConnectionButOneThatEndedASilence() throws Exception {
    try (var nodes = new Nodes()) {
      InetSocketAddress target = nodes.start(Nodes.MUTUAL_TLS, received).localAddress();
      QuicTransport sender = nodes.start(times(Duration.ofSeconds(1)), Nodes.MUTUAL_TLS, sent);
      try (var relay = new UdpRelay(target)) {
        InetSocketAddress address = relay.address();
        relay.cut();
        sender.sendDatagram(address, Recorder.bytes("during"));
        Nodes.await().until(() -> !sent.unreachable.isEmpty());
        relay.restore(target);
        deliver(sender, address, "healed");
        long dials = sender.stats().dials();

        sender.onPeerRestarted(address);
        deliver(sender, address, "kept");
        assertThat(sender.stats().dials()).isEqualTo(dials);

        sender.onPeerRestarted(address);
        Nodes.await()
            .until(() -> sender.stats().openOutgoing() == 0 || sender.stats().dials() > dials);
        deliver(sender, address, "replaced");
        assertThat(sender.stats().dials()).isEqualTo(dials + 1);
      }
    }
  }

  private void deliver(QuicTransport sender, InetSocketAddress to, String text) {
    Nodes.await()
        .until(() -> {
          sender.sendDatagram(to, Recorder.bytes(text));
          return received.datagrams.contains(text);
        });
  }

  @Test
  void packetFromSilentPeerRestartsThePendingDial() throws Exception {
    try (var nodes = new Nodes()) {
      InetSocketAddress target = nodes.start(Nodes.MUTUAL_TLS, received).localAddress();
      QuicTransport sender = nodes.start(times(Nodes.TIMEOUT), Nodes.MUTUAL_TLS, sent);
      try (var relay = new UdpRelay(target)) {
        InetSocketAddress address = relay.address();
        sender.sendDatagram(address, Recorder.bytes("before"));
        Nodes.await().until(() -> !received.datagrams.isEmpty());
        relay.cut();
        Nodes.await()
            .until(() -> {
              sender.sendDatagram(address, Recorder.bytes("during"));
              return sender.stats().dials() == 2;
            });

        sender.retryNow(address);
        sender.retryNow(address);
        Nodes.await().until(() -> sender.stats().dials() >= 3);
        sender.sendDatagram(address, Recorder.bytes("after"));
        relay.restore(target);

        Nodes.await().until(() -> received.datagrams.contains("after"));
        assertThat(sent.unreachable).as("the abandoned dial is no failure").hasSize(1);
        assertThat(sender.stats().dials()).isEqualTo(3);
      }
    }
  }
}
