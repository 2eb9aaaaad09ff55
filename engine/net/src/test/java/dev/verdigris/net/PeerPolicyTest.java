package dev.verdigris.net;

import static dev.verdigris.net.Nodes.await;
import static dev.verdigris.net.Recorder.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateNames;
import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.NodeSubject;
import dev.verdigris.net.tls.Revocations;
import dev.verdigris.net.tls.TlsIdentity;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PeerPolicyTest {
  private static final CertificateNames LOOPBACK =
      new CertificateNames(List.of(InetAddress.getLoopbackAddress()), List.of());

  private final Nodes nodes = new Nodes();
  private final Recorder received = new Recorder();
  private final Recorder senderEvents = new Recorder();

  @AfterEach
  void closeTransports() {
    nodes.close();
  }

  @Test
  void closesUnauthenticatedConnectionsWhenMutualTlsIsEnabled() throws Exception {
    var receiver = nodes.start(TlsIdentity.ephemeral(), received);
    var sender = nodes.start(TlsIdentity.ephemeral(), senderEvents);
    deliver(sender, receiver, "before");

    receiver.setIdentity(Nodes.MUTUAL_TLS);

    assertCutOff(sender, receiver);
  }

  @Test
  void closesBothConnectionsOfARevokedNodeWhateverItsSerialNumber() throws Exception {
    var receiver = nodes.start(Nodes.MUTUAL_TLS, received);
    var sender = nodes.start(node("a1", LOOPBACK), senderEvents);
    deliver(sender, receiver, "before");
    receiver.openBi(sender.localAddress(), Nodes.TIMEOUT).close();

    receiver.setIdentity(revoking("a1"));

    await().until(() -> receiver.hasRejectedCertificateOf(sender.localAddress()));
    await().until(() -> receiver.stats().openOutgoing() == 0);
    assertCutOff(sender, receiver);
  }

  /// Several dials, because a packet that happens to arrive after the validation also elicits the alert.
  @Test
  void tellsEveryRevokedDialerWhyItIsRejected() throws Exception {
    int dialers = 12;
    var receiver = nodes.start(revoking("a1"), received);
    TlsIdentity revoked = node("a1", LOOPBACK);

    for (int i = 0; i < dialers; i++) {
      nodes.start(revoked, senderEvents).sendUni(receiver.localAddress(), bytes("hello"));
    }

    await().until(() -> senderEvents.unreachable.size() == dialers);
    assertThat(senderEvents.unreachable)
        .allSatisfy(
            cause -> assertThat(cause.detail()).contains("rejected this node's certificate"));
  }

  @Test
  void keepsTheConnectionsOfOtherNodesAfterARevocation() throws Exception {
    var receiver = nodes.start(Nodes.MUTUAL_TLS, received);
    var sender = nodes.start(node("b2", LOOPBACK), senderEvents);
    deliver(sender, receiver, "before");

    receiver.setIdentity(revoking("a1"));
    sender.setIdentity(revoking("a1"));

    deliver(sender, receiver, "after");
    assertThat(sender.stats().dials()).isEqualTo(1);
  }

  @Test
  void acceptsADnsNameThatResolvesToTheDialedAddress() throws Exception {
    var names = new CertificateNames(List.of(), List.of("localhost"));
    deliver(
        nodes.start(Nodes.MUTUAL_TLS, senderEvents),
        nodes.start(node("c3", names), received),
        "hello");
  }

  @Test
  void sendsNothingToAPeerWhoseDnsNameResolvesToAnotherAddress() throws Exception {
    var names = new CertificateNames(List.of(), List.of("localhost", "*.localhost"));
    var elsewhere = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.2"), 0);
    var receiver =
        nodes.start(
            TransportConfig.at(elsewhere).withTimes(Nodes.LONG_TIMEOUTS),
            node("c3", names),
            received);

    nodes.start(Nodes.MUTUAL_TLS, senderEvents).sendUni(receiver.localAddress(), bytes("secret"));

    await().until(() -> !senderEvents.unreachable.isEmpty());
    assertThat(senderEvents.unreachable.getFirst().detail())
        .contains("none of its DNS names", "127.0.0.2");
    assertThat(received.frames).isEmpty();
  }

  private void deliver(QuicTransport sender, QuicTransport receiver, String text) {
    sender.sendUni(receiver.localAddress(), bytes(text));
    await().until(() -> received.frames.contains(text));
  }

  private void assertCutOff(QuicTransport sender, QuicTransport receiver) {
    await().until(() -> sender.stats().openOutgoing() == 0);
    sender.sendUni(receiver.localAddress(), bytes("after"));
    await().until(() -> !senderEvents.unreachable.isEmpty());
    assertThat(received.frames).containsExactly("before");
  }

  private static TlsIdentity node(String id, CertificateNames names) {
    KeyPair keys = CertificateAuthority.newKeys();
    X509Certificate certificate =
        Nodes.AUTHORITY.certifyNode(
            new NodeSubject("node", id), names, keys.getPublic(), Instant.now());
    var own = new Credentials(keys.getPrivate(), List.of(certificate));
    return new TlsIdentity(own, Nodes.MUTUAL_TLS.authorities(), own);
  }

  private static TlsIdentity revoking(String id) {
    var list =
        new Revocations.RevocationList(
            Path.of("revoked.pem"),
            Nodes.AUTHORITY.revokeNode(id, null, Instant.now(), Instant.MAX));
    TlsIdentity base = Nodes.MUTUAL_TLS;
    return new TlsIdentity(
        base.server(), base.authorities(), new Revocations(List.of(list)), base.client());
  }
}
