package dev.verdigris.net.tls;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// A certificate that is outside its validity period, or close to its end.
///
/// @param section the table of the configuration that specifies the certificate
public record ValidityWarning(Kind kind, String section, X509Certificate certificate) {
  private static final Duration NOTICE_MAX = Duration.ofDays(30);

  /// What is wrong with the dates.
  public enum Kind {
    NOT_YET_VALID,
    EXPIRING,
    EXPIRED
  }

  /// Returns the warnings for `certificates`, in their order. An old copy of a renewed CA gets none.
  public static List<ValidityWarning> find(
      String section, List<X509Certificate> certificates, Instant now) {
    var warnings = new ArrayList<ValidityWarning>();
    for (X509Certificate each : certificates) {
      if (each.getNotBefore().toInstant().isAfter(now)) {
        warnings.add(new ValidityWarning(Kind.NOT_YET_VALID, section, each));
      } else if (now.isAfter(noticeTime(each))
          && certificates.stream().noneMatch(other -> renewsAuthority(other, each))) {
        Kind kind = each.getNotAfter().toInstant().isBefore(now) ? Kind.EXPIRED : Kind.EXPIRING;
        warnings.add(new ValidityWarning(kind, section, each));
      }
    }
    return warnings;
  }

  /// Returns the time from which the certificate counts as expiring.
  public Instant expiringSince() {
    return noticeTime(certificate);
  }

  /// Describes the warning for an operator.
  public String message() {
    String subject =
        "the certificate of " + section + " for " + certificate.getSubjectX500Principal().getName();
    Instant until = certificate.getNotAfter().toInstant();
    return switch (kind) {
      case NOT_YET_VALID ->
          subject + " is not valid until " + certificate.getNotBefore().toInstant();
      case EXPIRING -> subject + " expires at " + until;
      case EXPIRED ->
          subject + " expired at " + until + ", so new connections that depend on it are rejected";
    };
  }

  /// Tools commonly renew with a third of the lifetime left, so only the last quarter is a reason to
  /// warn. The minutes by which an issuer backdates a certificate do not count as lifetime.
  private static Instant noticeTime(X509Certificate certificate) {
    Instant issued = certificate.getNotBefore().toInstant().plus(CertificateAuthority.CLOCK_SKEW);
    Instant end = certificate.getNotAfter().toInstant();
    long quarterSeconds = Duration.between(issued, end).toSeconds() / 4;
    return end.minusSeconds(Math.clamp(quarterSeconds, 0, NOTICE_MAX.toSeconds()));
  }

  private static boolean renewsAuthority(X509Certificate renewed, X509Certificate old) {
    return old.getBasicConstraints() >= 0
        && renewed.getSubjectX500Principal().equals(old.getSubjectX500Principal())
        && renewed.getPublicKey().equals(old.getPublicKey())
        && renewed.getNotAfter().toInstant().isAfter(old.getNotAfter().toInstant());
  }
}
