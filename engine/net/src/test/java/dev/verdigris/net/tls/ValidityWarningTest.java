package dev.verdigris.net.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.net.tls.ValidityWarning.Kind;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ValidityWarningTest {
  private static final Instant ISSUED = Instant.parse("2026-01-01T00:00:00Z");
  private static final CertificateAuthority AUTHORITY = CertificateAuthority.create(ISSUED);

  @ParameterizedTest
  @CsvSource({
    "P365D, -P1D, NOT_YET_VALID",
    "P365D, P334D,",
    "P365D, P336D, EXPIRING",
    "P365D, P366D, EXPIRED",
    "P90D, P61D,",
    "P90D, P68D, EXPIRING",
    "P7D, P5D,",
    "P7D, P6D, EXPIRING",
    "PT20S, PT10S,"
  })
  void warnsInTheLastQuarterAndAtMostThirtyDaysAhead(
      Duration lifetime, Duration age, @Nullable Kind expected) {
    Credentials own = AUTHORITY.issuingFor(lifetime).issueClient(ISSUED);

    assertThat(ValidityWarning.find("api.tls", own.chain(), ISSUED.plus(age)))
        .extracting(ValidityWarning::kind)
        .isEqualTo(expected == null ? List.of() : List.of(expected));
  }

  @Test
  void expiredCaIsReportedUnlessItWasRenewedWithItsKey() {
    KeyPair keys = CertificateAuthority.newKeys();
    X509Certificate old = authority(keys, 1);
    Instant now = ISSUED.plus(Duration.ofDays(2));

    assertThat(ValidityWarning.find("api.tls", List.of(old, authority(keys, 100)), now)).isEmpty();
    assertThat(
            ValidityWarning.find(
                "api.tls", List.of(old, authority(CertificateAuthority.newKeys(), 100)), now))
        .extracting(ValidityWarning::certificate)
        .containsExactly(old);
  }

  private static X509Certificate authority(KeyPair keys, int days) {
    return CertificateAuthority.create("root", keys, ISSUED, ISSUED.plus(Duration.ofDays(days)))
        .credentials()
        .certificate();
  }
}
