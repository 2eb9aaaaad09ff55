package dev.verdigris.pki;

import dev.verdigris.net.tls.CertificateAuthority;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;

/// Decides when a node renews its certificate. Not thread-safe.
final class RenewalSchedule {
  private static final Duration RETRY_MIN = Duration.ofSeconds(1);
  private static final Duration RETRY_MAX = Duration.ofMinutes(10);

  private Duration retryDelay = RETRY_MIN;
  private Instant retryAt = Instant.MIN;

  /// Returns the time at which a third of the certificate's lifetime has passed. The rest is how
  /// long all signers may be down.
  static Instant renewalTime(X509Certificate certificate) {
    Instant issued = certificate.getNotBefore().toInstant().plus(CertificateAuthority.CLOCK_SKEW);
    return issued.plus(
        Duration.between(issued, certificate.getNotAfter().toInstant()).dividedBy(3));
  }

  /// Returns whether a certificate is old enough, or was issued by a clock that was ahead.
  static boolean needsRenewal(X509Certificate certificate, Instant now) {
    return !now.isBefore(renewalTime(certificate))
        || now.isBefore(certificate.getNotBefore().toInstant());
  }

  boolean mayAttempt(Instant now) {
    // The second test ends a delay that began before the clock was set back.
    return !now.isBefore(retryAt) || retryAt.isAfter(now.plus(RETRY_MAX));
  }

  /// Delays the next attempt, twice as long each time, until [#reset] is called.
  void recordAttempt(Instant now) {
    retryAt = now.plus(retryDelay);
    retryDelay = Collections.min(List.of(retryDelay.multipliedBy(2), RETRY_MAX));
  }

  void reset() {
    retryDelay = RETRY_MIN;
    retryAt = Instant.MIN;
  }
}
