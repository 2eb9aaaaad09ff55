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

@Order(2)
class LoggingTrustManagerTest {
  /// A node that is refused in the middle of a handshake learns of it only by this passing.
  private static final TransportTimes LISTENING =
      Nodes.patient(Duration.ofSeconds(5), Duration.ofSeconds(2));

  private final Nodes nodes = new Nodes();
  private final Recorder heard = new Recorder();
  private final Recorder told = new Recorder();

  @AfterEach
  void close() {
    nodes.close();
  }

  @Test
  void aServerOfAnotherAuthorityIsNotSpokenTo() throws Exception {
    var stranger = nodes.start(LISTENING, Nodes.mutual(Nodes.newAuthority()), heard);
    refused(stranger, Nodes.MUTUAL, Reason.BAD_CERTIFICATE);
  }

  @Test
  void aClientOfAnotherAuthorityIsNotListenedTo() throws Exception {
    var receiver = nodes.start(LISTENING, Nodes.MUTUAL, heard);
    var foreign =
        new TlsIdentity(
            Nodes.MUTUAL.server(),
            Nodes.MUTUAL.authorities(),
            Nodes.newAuthority().issueClient(Instant.now()));
    refused(receiver, foreign, Reason.REFUSED);
    assertThat(receiver.stats().handshakesFailed()).isEqualTo(1);
  }

  @Test
  void aClientWithoutCertificateIsNotListenedTo() throws Exception {
    var receiver = nodes.start(LISTENING, Nodes.MUTUAL, heard);
    var nameless = new TlsIdentity(Nodes.MUTUAL.server(), Nodes.MUTUAL.authorities(), null);
    refused(receiver, nameless, Reason.REFUSED);
    assertThat(receiver.stats().handshakesFailed()).isEqualTo(1);
  }

  @Test
  void whoWasRevokedIsNotSpokenToNorListenedTo(@TempDir Path folder) throws Exception {
    Path list = folder.resolve("crl.pem");
    CertificateFiles.writeRevocations(
        list,
        Nodes.AUTHORITY.revoke(
            null,
            List.of(
                Nodes.MUTUAL.server().certificate(),
                Objects.requireNonNull(Nodes.MUTUAL.client()).certificate()),
            Instant.now()));
    TlsIdentity other = Nodes.mutual(Nodes.AUTHORITY);
    var knowing =
        new TlsIdentity(
            other.server(), other.authorities(), Revocations.load(List.of(list)), other.client());
    var receiver = nodes.start(LISTENING, Nodes.MUTUAL, heard);
    refused(receiver, knowing, Reason.BAD_CERTIFICATE);
    told.unreachable.clear();
    refused(nodes.start(LISTENING, knowing, heard), Nodes.MUTUAL, Reason.REFUSED);
  }

  @Test
  void aServerWhoseCertificateNamesAnotherAddressIsNotSpokenTo() throws Exception {
    var elsewhere =
        Nodes.AUTHORITY.issueServer(
            List.of(InetAddress.getByName("192.0.2.1")), List.of(), Instant.now());
    var receiver =
        nodes.start(
            LISTENING,
            new TlsIdentity(elsewhere, Nodes.MUTUAL.authorities(), Nodes.MUTUAL.client()),
            heard);
    refused(receiver, Nodes.MUTUAL, Reason.BAD_CERTIFICATE);
  }

  @Test
  void withoutClientCertificatesOnlyTheServerProvesItself() throws Exception {
    var oneWay = new TlsIdentity(Nodes.MUTUAL.server(), Nodes.MUTUAL.authorities(), null);
    delivered(nodes.start(oneWay, heard), oneWay);
  }

  @Test
  void certificatesMayChangeWhileATransportRuns() throws Exception {
    var receiver = nodes.start(LISTENING, Nodes.MUTUAL, heard);
    TlsIdentity renewed = Nodes.mutual(Nodes.newAuthority());
    receiver.use(renewed);
    refused(receiver, Nodes.MUTUAL, Reason.BAD_CERTIFICATE);
    nodes.start(renewed, told).openBi(receiver.localAddress(), Nodes.SOON).close();
  }

  @Test
  void plaintextModeTalksWithThrowAwayCertificates() throws Exception {
    var receiver = nodes.start(TlsIdentity.throwAway(), heard);
    delivered(receiver, TlsIdentity.throwAway());
  }

  private void delivered(QuicTransport receiver, TlsIdentity identity) throws Exception {
    var sender = nodes.start(identity, told);
    sender.sendUni(receiver.localAddress(), bytes("hello"));
    await().untilAsserted(() -> assertThat(heard.frames).containsExactly("hello"));
  }

  private void refused(QuicTransport receiver, TlsIdentity identity, Reason reason)
      throws Exception {
    var sender = nodes.start(identity, told);
    sender.sendUni(receiver.localAddress(), bytes("secret"));
    sender.sendDatagram(receiver.localAddress(), bytes("secret"));

    await().untilAsserted(() -> assertThat(told.unreachable).isNotEmpty());
    assertThat(told.unreachable).extracting(Unreachable::reason).containsExactly(reason);
    assertThat(heard.frames).isEmpty();
    assertThat(heard.datagrams).isEmpty();
    await()
        .untilAsserted(
            () -> {
              TransportStats stats = sender.stats();
              assertThat(stats.uniDropped() + stats.datagramsDropped()).isEqualTo(2);
            });
    assertThat(sender.stats().dialsFailed()).isEqualTo(1);
    await().untilAsserted(() -> assertThat(receiver.stats().openInbound()).isZero());
  }
}
