package dev.verdigris.net;

import static dev.verdigris.net.Nodes.AUTHORITY;
import static dev.verdigris.net.Nodes.await;
import static dev.verdigris.net.Recorder.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.net.tls.CertificateNames;
import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.NodeSubject;
import dev.verdigris.net.tls.TlsIdentity;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests when a response returns on the connection of its request.
class ResponseTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private final Nodes nodes = new Nodes();
  private final Recorder proberEvents = new Recorder();

  @AfterEach
  void close() {
    nodes.close();
  }

  static Stream<TlsIdentity> entitled() {
    return Stream.of(presenting(nodeAt(LOOPBACK)), TlsIdentity.ephemeral());
  }

  static Stream<TlsIdentity> notEntitled() {
    return Stream.of(
        presenting(nodeAt(InetAddress.ofLiteral("127.0.0.2"))),
        presenting(AUTHORITY.issueClient(Instant.now())),
        new TlsIdentity(Nodes.MUTUAL_TLS.server(), Nodes.MUTUAL_TLS.authorities(), null));
  }

  @ParameterizedTest(name = "[{index}]")
  @MethodSource("entitled")
  void responseToAStrangerNeedsNoDial(TlsIdentity identity) throws Exception {
    assertThat(dialsForResponse(identity)).isZero();
  }

  @ParameterizedTest(name = "[{index}]")
  @MethodSource("notEntitled")
  void responseIsDialedIfTheClientCertificateDoesNotCoverTheAddress(TlsIdentity identity)
      throws Exception {
    assertThat(dialsForResponse(identity)).isOne();
  }

  /// Release 0.4.0 behaves this way, and discards datagrams on the connections that it opened.
  @Test
  void responseIsDialedIfThePeerHasNotIntroducedItself() throws Exception {
    TlsIdentity identity = presenting(nodeAt(LOOPBACK));
    var responder = startResponder(identity, nodes.start(identity, proberEvents).localAddress());

    try (var prober = new RawPeer(identity, responder.localAddress())) {
      prober.datagram(new byte[] {Datagrams.PAYLOAD, 1});

      await().until(() -> proberEvents.datagrams.contains("pong"));
    }
  }

  @Test
  void requestIsDialedAlthoughTheRecipientHasJustSentADatagram() throws Exception {
    var events = new Recorder();
    var node = nodes.start(TlsIdentity.ephemeral(), events);
    var prober = nodes.start(TlsIdentity.ephemeral(), proberEvents);
    prober.sendDatagram(node.localAddress(), bytes("ping"));
    await().until(() -> events.datagrams.contains("ping"));

    node.sendDatagram(prober.localAddress(), bytes("request"));

    await().until(() -> proberEvents.datagrams.contains("request"));
    assertThat(node.stats().dials()).isOne();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void responseAvoidsAConnectionThatThePeerHasAbandoned(boolean isIntroductionLost)
      throws Exception {
    TlsIdentity identity = presenting(nodeAt(LOOPBACK));
    var restarted = nodes.start(identity, proberEvents);
    var responder = startResponder(identity, restarted.localAddress());
    var crashedEvents = new Recorder();
    var crashed = nodes.start(identity, crashedEvents);
    crashed.advertise(restarted.localAddress());
    crashed.sendDatagram(responder.localAddress(), bytes("ping"));
    await().until(() -> crashedEvents.datagrams.contains("pong"));

    try (var unintroduced = new RawPeer(identity, responder.localAddress())) {
      if (isIntroductionLost) {
        unintroduced.datagram(new byte[] {Datagrams.PAYLOAD, 1});
      } else {
        responder.sendDatagram(restarted.localAddress(), bytes("request"));
        await().until(() -> proberEvents.datagrams.contains("request"));
        restarted.sendResponse(responder.localAddress(), bytes("ping"));
      }

      await().until(() -> proberEvents.datagrams.contains("pong"));
    }
  }

  private long dialsForResponse(TlsIdentity identity) throws Exception {
    var prober = nodes.start(identity, proberEvents);
    var responder = startResponder(identity, prober.localAddress());
    prober.sendDatagram(responder.localAddress(), bytes("ping"));
    await().until(() -> proberEvents.datagrams.contains("pong"));
    return responder.stats().dials();
  }

  private QuicTransport startResponder(TlsIdentity identity, InetSocketAddress prober)
      throws Exception {
    var responder = new AtomicReference<QuicTransport>();
    var events =
        new Recorder() {
          @Override
          public void datagram(InetSocketAddress from, long connection, byte[] payload) {
            Objects.requireNonNull(responder.get()).sendResponse(prober, bytes("pong"));
          }
        };
    QuicTransport started = nodes.start(identity, events);
    responder.set(started);
    return started;
  }

  private static TlsIdentity presenting(Credentials client) {
    return new TlsIdentity(Nodes.MUTUAL_TLS.server(), Nodes.MUTUAL_TLS.authorities(), client);
  }

  private static Credentials nodeAt(InetAddress address) {
    Credentials keys = AUTHORITY.issueClient(Instant.now());
    var certificate =
        AUTHORITY.certifyNode(
            new NodeSubject("node", "1"),
            new CertificateNames(List.of(address), List.of()),
            keys.certificate().getPublicKey(),
            Instant.now());
    return new Credentials(keys.key(), List.of(certificate));
  }
}
