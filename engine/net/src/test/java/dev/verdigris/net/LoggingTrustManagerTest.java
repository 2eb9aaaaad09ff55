package dev.verdigris.net;

import static dev.verdigris.net.Nodes.await;
import static dev.verdigris.net.Recorder.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.net.Unreachable.Reason;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.Revocations;
import dev.verdigris.net.tls.TlsIdentity;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Order(2)
@Execution(ExecutionMode.CONCURRENT) // each test has its own nodes, and mostly waits for them
class LoggingTrustManagerTest {
  /// A node that is rejected during a handshake notices it only when this connect timeout expires.
  private static final TransportTimes SHORT_CONNECT_TIMEOUT =
      Nodes.longTimeouts(Duration.ofSeconds(5), Duration.ofSeconds(2));

  private final Nodes nodes = new Nodes();
  private final Recorder receiverEvents = new Recorder();
  private final Recorder senderEvents = new Recorder();

  @AfterEach
  void close() {
    nodes.close();
  }

  @Test
  void rejectsServerOfAnotherCa() throws Exception {
    var untrusted =
        nodes.start(SHORT_CONNECT_TIMEOUT, Nodes.mutual(Nodes.newAuthority()), receiverEvents);
    assertRejected(untrusted, Nodes.MUTUAL_TLS, Reason.BAD_CERTIFICATE);
  }

  @Test
  void rejectsClientOfAnotherCa() throws Exception {
    var receiver = nodes.start(SHORT_CONNECT_TIMEOUT, Nodes.MUTUAL_TLS, receiverEvents);
    var foreign =
        new TlsIdentity(
            Nodes.MUTUAL_TLS.server(),
            Nodes.MUTUAL_TLS.authorities(),
            Nodes.newAuthority().issueClient(Instant.now()));
    assertRejected(receiver, foreign, Reason.REFUSED);
    assertThat(receiver.stats().handshakesFailed()).isEqualTo(1);
  }

  @Test
  void rejectsClientWithoutCertificate() throws Exception {
    var receiver = nodes.start(SHORT_CONNECT_TIMEOUT, Nodes.MUTUAL_TLS, receiverEvents);
    var anonymous =
        new TlsIdentity(Nodes.MUTUAL_TLS.server(), Nodes.MUTUAL_TLS.authorities(), null);
    assertRejected(receiver, anonymous, Reason.REFUSED);
    assertThat(receiver.stats().handshakesFailed()).isEqualTo(1);
  }

  @Test
  void rejectsRevokedPeerInBothDirections(@TempDir Path directory) throws Exception {
    Path list = directory.resolve("crl.pem");
    CertificateFiles.writeRevocations(
        list,
        Nodes.AUTHORITY.revoke(
            null,
            List.of(
                Nodes.MUTUAL_TLS.server().certificate(),
                Objects.requireNonNull(Nodes.MUTUAL_TLS.client()).certificate()),
            Instant.now()));
    TlsIdentity other = Nodes.mutual(Nodes.AUTHORITY);
    var withCrl =
        new TlsIdentity(
            other.server(), other.authorities(), Revocations.load(List.of(list)), other.client());
    var receiver = nodes.start(SHORT_CONNECT_TIMEOUT, Nodes.MUTUAL_TLS, receiverEvents);
    assertRejected(receiver, withCrl, Reason.BAD_CERTIFICATE);
    senderEvents.unreachable.clear();
    assertRejected(
        nodes.start(SHORT_CONNECT_TIMEOUT, withCrl, receiverEvents),
        Nodes.MUTUAL_TLS,
        Reason.REFUSED);
  }

  @Test
  void rejectsServerWhoseCertificateHasAnotherAddress() throws Exception {
    var elsewhere =
        Nodes.AUTHORITY.issueServer(
            List.of(InetAddress.getByName("192.0.2.1")), List.of(), Instant.now());
    var receiver =
        nodes.start(
            SHORT_CONNECT_TIMEOUT,
            new TlsIdentity(elsewhere, Nodes.MUTUAL_TLS.authorities(), Nodes.MUTUAL_TLS.client()),
            receiverEvents);
    assertRejected(receiver, Nodes.MUTUAL_TLS, Reason.BAD_CERTIFICATE);
  }

  @Test
  void authenticatesOnlyTheServerWithoutClientCertificates() throws Exception {
    var oneWay = new TlsIdentity(Nodes.MUTUAL_TLS.server(), Nodes.MUTUAL_TLS.authorities(), null);
    assertDelivered(nodes.start(oneWay, receiverEvents), oneWay);
  }

  @Test
  void usesReplacedCertificatesForNewHandshakes() throws Exception {
    var receiver = nodes.start(SHORT_CONNECT_TIMEOUT, Nodes.MUTUAL_TLS, receiverEvents);
    TlsIdentity renewed = Nodes.mutual(Nodes.newAuthority());
    receiver.setIdentity(renewed);
    assertRejected(receiver, Nodes.MUTUAL_TLS, Reason.BAD_CERTIFICATE);
    nodes.start(renewed, senderEvents).openBi(receiver.localAddress(), Nodes.TIMEOUT).close();
  }

  @Test
  void plaintextModeConnectsWithEphemeralCertificates() throws Exception {
    var receiver = nodes.start(TlsIdentity.ephemeral(), receiverEvents);
    assertDelivered(receiver, TlsIdentity.ephemeral());
  }

  private void assertDelivered(QuicTransport receiver, TlsIdentity identity) throws Exception {
    var sender = nodes.start(identity, senderEvents);
    sender.sendUni(receiver.localAddress(), bytes("hello"));
    await().untilAsserted(() -> assertThat(receiverEvents.frames).containsExactly("hello"));
  }

  private void assertRejected(QuicTransport receiver, TlsIdentity identity, Reason reason)
      throws Exception {
    var sender = nodes.start(identity, senderEvents);
    sender.sendUni(receiver.localAddress(), bytes("secret"));
    sender.sendDatagram(receiver.localAddress(), bytes("secret"));

    await().untilAsserted(() -> assertThat(senderEvents.unreachable).isNotEmpty());
    assertThat(senderEvents.unreachable).extracting(Unreachable::reason).containsExactly(reason);
    assertThat(receiverEvents.frames).isEmpty();
    assertThat(receiverEvents.datagrams).isEmpty();
    await()
        .untilAsserted(() -> {
          TransportStats stats = sender.stats();
          assertThat(stats.uniDropped() + stats.datagramsDropped()).isEqualTo(2);
        });
    assertThat(sender.stats().dialsFailed()).isEqualTo(1);
    await().untilAsserted(() -> assertThat(receiver.stats().openInbound()).isZero());
  }
}
