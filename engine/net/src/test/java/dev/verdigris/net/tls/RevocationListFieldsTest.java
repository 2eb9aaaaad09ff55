package dev.verdigris.net.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.security.cert.X509CRL;
import java.time.Instant;
import java.util.List;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.x509.CRLNumber;
import org.junit.jupiter.api.Test;

class RevocationListFieldsTest {
  private static final String KEY_IDENTIFIER = "2.5.29.35";
  private static final String NUMBER = "2.5.29.20";

  private final Instant now = Instant.now();
  private final CertificateAuthority authority = CertificateAuthority.create(now);

  @Test
  void everyListHasTheAuthorityKeyIdentifierAndANumber() throws TlsException {
    byte[] identifier = authority.credentials().certificate().getExtensionValue(KEY_IDENTIFIER);
    for (X509CRL list :
        List.of(
            authority.revoke(null, List.of(), now), authority.revokeNode("id", null, now, now))) {
      assertThat(list.getExtensionValue(KEY_IDENTIFIER)).isEqualTo(identifier);
      assertThat(number(list)).isPositive();
    }
  }

  @Test
  void numberIncreasesAlthoughTheClockWasSetBack() throws TlsException {
    X509CRL first = authority.revoke(null, List.of(), now);

    assertThat(number(authority.revoke(first, List.of(), now.minusSeconds(60))))
        .isGreaterThan(number(first));
  }

  private static BigInteger number(X509CRL list) {
    byte[] inner = ASN1OctetString.getInstance(list.getExtensionValue(NUMBER)).getOctets();
    return CRLNumber.getInstance(inner).getCRLNumber();
  }
}
