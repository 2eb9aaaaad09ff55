package dev.verdigris.node.transport;

import dev.verdigris.net.tls.Revocations;
import dev.verdigris.net.tls.Revocations.RevocationList;
import dev.verdigris.net.tls.ValidityWarning;
import dev.verdigris.node.status.NodeProblem;
import dev.verdigris.node.status.ProblemCode;
import java.lang.System.Logger.Level;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/// Reports the certificates of all listeners before they expire. Certificates that were issued together
/// expire together, which stops a whole cluster: existing connections continue, but no new ones can be
/// established. Thread-safe.
public final class CertificateExpiryMonitor {
  private static final System.Logger LOG =
      System.getLogger(CertificateExpiryMonitor.class.getName());

  /// A bundle can have many old CAs. Further ones are reported when the first are removed.
  private static final int WARNINGS_PER_SECTION_MAX = 5;

  private final Map<String, List<X509Certificate>> bySection = new ConcurrentSkipListMap<>();

  /// Replaces the certificates that a listener uses, and logs their warnings.
  ///
  /// @param section the table of the configuration that specifies them
  /// @param certificates the most important first; empty if the listener no longer uses TLS
  public void track(String section, List<X509Certificate> certificates) {
    if (!certificates.equals(bySection.put(section, List.copyOf(certificates)))) {
      warnings(section, Instant.now()).forEach(CertificateExpiryMonitor::log);
    }
  }

  /// Returns a problem for each certificate that has expired or expires soon.
  public List<NodeProblem> problems(Instant now) {
    return warnings(now)
        .filter(each -> each.kind() != ValidityWarning.Kind.NOT_YET_VALID)
        .map(each ->
            new NodeProblem(ProblemCode.CERTIFICATE_EXPIRING, each.expiringSince(), each.message()))
        .toList();
  }

  /// Logs the revocation lists that are overdue for renewal. They are still enforced.
  public static void logOverdueLists(Revocations revocations, Instant now) {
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

  void logWarnings(Instant now) {
    warnings(now).forEach(CertificateExpiryMonitor::log);
  }

  private Stream<ValidityWarning> warnings(Instant now) {
    return bySection.keySet().stream().flatMap(section -> warnings(section, now));
  }

  private Stream<ValidityWarning> warnings(String section, Instant now) {
    return ValidityWarning.find(section, bySection.getOrDefault(section, List.of()), now).stream()
        .limit(WARNINGS_PER_SECTION_MAX);
  }

  private static void log(ValidityWarning warning) {
    String event =
        switch (warning.kind()) {
          case NOT_YET_VALID -> "is not valid yet; correct the system clock or wait";
          case EXPIRING -> "expires soon; replace it (see docs/operations/certificates.md)";
          case EXPIRED -> "has expired; replace it (see docs/operations/certificates.md)";
        };
    X509Certificate certificate = warning.certificate();
    LOG.log(
        warning.kind() == ValidityWarning.Kind.EXPIRING ? Level.WARNING : Level.ERROR,
        "a certificate {0} listener={1} valid_from={2} valid_until={3} subject={4}",
        event,
        warning.section(),
        certificate.getNotBefore().toInstant(),
        certificate.getNotAfter().toInstant(),
        certificate.getSubjectX500Principal());
  }
}
