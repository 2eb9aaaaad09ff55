package dev.verdigris.node.transport;

import dev.verdigris.net.tls.Revocations;
import dev.verdigris.net.tls.Revocations.RevocationList;
import dev.verdigris.net.tls.TlsIdentity;
import java.lang.System.Logger.Level;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// Says in time that certificates expire. Where they were all made on one day, they stop a whole
/// cluster on another: connections go on, but no new one is made.
public final class CertificateExpiryWarner {
  /// From so long before on it is said, once a day.
  static final Duration NOTICE = Duration.ofDays(30);

  private static final System.Logger LOG =
      System.getLogger(CertificateExpiryWarner.class.getName());

  private CertificateExpiryWarner() {}

  public static void tell(TlsIdentity identity, Instant now) {
    tell(identity.revocations(), now);
    for (X509Certificate certificate : early(identity, now)) {
      LOG.log(
          Level.ERROR,
          "a certificate of gossip.tls is valid only from {0} on, and our"
              + " clock says {1}: set it right, or wait subject={2}",
          certificate.getNotBefore().toInstant(),
          now,
          certificate.getSubjectX500Principal());
    }
    for (X509Certificate certificate : ending(identity, now)) {
      Instant end = certificate.getNotAfter().toInstant();
      boolean over = end.isBefore(now);
      LOG.log(
          over ? Level.ERROR : Level.WARNING,
          "{0} {1}: put new files in their place" + " (docs/operations.md) subject={2}",
          over
              ? "a certificate of gossip.tls has expired, peers refuse it since"
              : "peers accept a certificate of gossip.tls no longer than until",
          end,
          certificate.getSubjectX500Principal());
    }
  }

  /// Says which lists of revoked certificates have not come in time. They count all the same.
  public static void tell(Revocations revocations, Instant now) {
    for (RevocationList list : revocations.lists()) {
      if (list.isLate(now)) {
        LOG.log(
            Level.ERROR,
            "the revocation list in {0} was to be renewed until {1}:"
                + " whoever was revoked since is let in. Put the latest one in its place",
            list.file(),
            list.renewal());
      }
    }
  }

  /// Those that are not valid yet.
  static List<X509Certificate> early(TlsIdentity identity, Instant now) {
    return identity.certificates().stream()
        .filter(certificate -> certificate.getNotBefore().toInstant().isAfter(now))
        .toList();
  }

  /// Those of our own and of the authorities that have expired or soon will.
  static List<X509Certificate> ending(TlsIdentity identity, Instant now) {
    return identity.certificates().stream()
        .filter(certificate -> certificate.getNotAfter().toInstant().isBefore(now.plus(NOTICE)))
        .toList();
  }
}
