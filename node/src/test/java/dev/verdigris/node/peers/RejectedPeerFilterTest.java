package dev.verdigris.node.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.net.QuicTransport;
import dev.verdigris.net.TransportConfig;
import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.TlsIdentity;
import dev.verdigris.node.loop.Inbox;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class RejectedPeerFilterTest {
  private static final InetAddress HOST = InetAddress.getLoopbackAddress();
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @Test
  void blocksOnlyTheRejectedPeerUntilItsCertificateIsAccepted() throws Exception {
    var authority = CertificateAuthority.create(Instant.now());
    var oneWay =
        new TlsIdentity(
            authority.issueServer(List.of(HOST), List.of(), Instant.now()),
            authority.credentials().chain(),
            null);
    try (QuicTransport local = start(oneWay);
        QuicTransport stranger = start(TlsIdentity.ephemeral())) {
      var filter = new RejectedPeerFilter();
      var ofStranger = new InetSocketAddress(HOST, 1);
      var ofMember = new InetSocketAddress(HOST, 2);
      var unidentified = new InetSocketAddress(HOST, 3);
      filter.recordSender(ofStranger, stranger.localAddress());
      filter.recordSender(ofMember, local.localAddress());
      assertThat(filter.blocks(unidentified, local)).isFalse();

      assertThatThrownBy(() -> local.openBi(stranger.localAddress(), TIMEOUT))
          .isInstanceOf(IOException.class);

      assertThat(filter.blocks(ofStranger, local)).isTrue();
      assertThat(filter.blocks(unidentified, local)).isTrue();
      assertThat(filter.blocks(ofMember, local)).isFalse();

      stranger.setIdentity(oneWay);
      Awaitility.await()
          .atMost(TIMEOUT)
          .until(() -> {
            local.sendDatagram(stranger.localAddress(), new byte[1]);
            return !filter.blocks(ofStranger, local);
          });
    }
  }

  private static QuicTransport start(TlsIdentity identity) throws Exception {
    return QuicTransport.start(
        TransportConfig.at(new InetSocketAddress(HOST, 0)), identity, new PeerLink(new Inbox()));
  }
}
