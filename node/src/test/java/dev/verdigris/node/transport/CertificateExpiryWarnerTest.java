package dev.verdigris.node.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.TlsIdentity;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class CertificateExpiryWarnerTest {
  @Test
  void reportsCertificatesFromThirtyDaysBeforeExpiry() {
    Instant issuedAt = Instant.parse("2026-01-01T00:00:00Z");
    CertificateAuthority authority = CertificateAuthority.create(issuedAt);
    var server =
        authority.issueServer(List.of(InetAddress.getLoopbackAddress()), List.of(), issuedAt);
    var client = authority.issueClient(issuedAt.plus(Duration.ofDays(100)));
    var root = authority.credentials().certificate();
    var identity = new TlsIdentity(server, List.of(root), client);

    Instant end = issuedAt.plus(CertificateAuthority.CERTIFICATE_LIFETIME);
    assertThat(CertificateExpiryWarner.expiring(identity, end.minus(Duration.ofDays(31))))
        .isEmpty();
    assertThat(CertificateExpiryWarner.expiring(identity, end.minus(Duration.ofDays(29))))
        .containsExactly(server.certificate());
    assertThat(
            CertificateExpiryWarner.expiring(
                identity, issuedAt.plus(CertificateAuthority.AUTHORITY_LIFETIME)))
        .containsExactly(server.certificate(), client.certificate(), root);
  }

  @Test
  void reportsAShortLivedCertificateOnlyInTheSecondHalfOfItsLifetime() {
    Instant issuedAt = Instant.parse("2026-01-01T00:00:00Z");
    var authority = CertificateAuthority.create(issuedAt).issuingFor(Duration.ofDays(7));
    var own = authority.issueClient(issuedAt);
    var identity = new TlsIdentity(own, List.of(authority.credentials().certificate()), null);

    assertThat(CertificateExpiryWarner.expiring(identity, issuedAt.plus(Duration.ofDays(3))))
        .isEmpty();
    assertThat(CertificateExpiryWarner.expiring(identity, issuedAt.plus(Duration.ofDays(4))))
        .containsExactly(own.certificate());
  }

  @Test
  void reportsCertificatesThatAreNotValidYet() {
    Instant issuedAt = Instant.parse("2026-01-01T00:00:00Z");
    CertificateAuthority authority = CertificateAuthority.create(issuedAt);
    var server =
        authority.issueServer(
            List.of(InetAddress.getLoopbackAddress()),
            List.of(),
            issuedAt.plus(Duration.ofDays(1)));
    var identity = new TlsIdentity(server, List.of(authority.credentials().certificate()), null);

    assertThat(CertificateExpiryWarner.notYetValid(identity, issuedAt))
        .containsExactly(server.certificate());
    assertThat(CertificateExpiryWarner.notYetValid(identity, issuedAt.plus(Duration.ofDays(1))))
        .isEmpty();
  }
}
