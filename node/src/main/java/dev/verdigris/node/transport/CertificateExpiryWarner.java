package dev.verdigris.node.transport;

import dev.verdigris.net.tls.CertificateValidator;
import dev.verdigris.net.tls.Revocations;
import dev.verdigris.net.tls.Revocations.RevocationList;
import dev.verdigris.net.tls.TlsIdentity;
import java.lang.System.Logger.Level;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/// Logs warnings before certificates expire. Certificates that were issued together expire
/// together, which stops a whole cluster: existing connections continue, but no new ones can be
/// established.
public final class CertificateExpiryWarner {
  private static final System.Logger LOG =
      System.getLogger(CertificateExpiryWarner.class.getName());

  private CertificateExpiryWarner() {}

  public static void logWarnings(TlsIdentity identity, Instant now) {
    logWarnings(identity.revocations(), now);
    for (X509Certificate certificate : notYetValid(identity, now)) {
      LOG.log(
          Level.ERROR,
          "a gossip.tls certificate is not valid yet; correct the system clock or wait"
              + " valid_from={0} now={1} subject={2}",
          certificate.getNotBefore().toInstant(),
          now,
          certificate.getSubjectX500Principal());
    }
    for (X509Certificate certificate : expiring(identity, now)) {
      Instant validUntil = certificate.getNotAfter().toInstant();
      boolean expired = validUntil.isBefore(now);
      LOG.log(
          expired ? Level.ERROR : Level.WARNING,
          "{0}; replace the certificate files (see docs/operations/certificates.md) valid_until={1}"
              + " subject={2}",
          expired
              ? "a gossip.tls certificate has expired, and peers reject it"
              : "a gossip.tls certificate expires soon",
          validUntil,
          certificate.getSubjectX500Principal());
    }
  }

  /// Logs the revocation lists that are overdue for renewal. They are still enforced.
  public static void logWarnings(Revocations revocations, Instant now) {
    for (RevocationList list : revocations.lists()) {
      if (list.isExpired(now)) {
        LOG.log(
            Level.ERROR,
            "a revocation list is out of date, so certificates revoked since it was issued are"
                + " still accepted; replace it with the latest one file={0} next_update={1}",
            list.file(),
            list.nextUpdate());
      }
    }
  }

  /// Returns the certificates that are not valid yet.
  static List<X509Certificate> notYetValid(TlsIdentity identity, Instant now) {
    return identity.certificates().stream()
        .filter(certificate -> certificate.getNotBefore().toInstant().isAfter(now))
        .toList();
  }

  /// Returns the node and CA certificates that have expired or will expire soon.
  static List<X509Certificate> expiring(TlsIdentity identity, Instant now) {
    return identity.certificates().stream()
        .filter(certificate -> CertificateValidator.expiresSoon(certificate, now))
        .toList();
  }
}
