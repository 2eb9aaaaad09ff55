package dev.verdigris.net.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Objects;

/// The remote side of a handshake presented an invalid certificate.
public final class RejectedCertificateException extends CertificateException {
  private static final long serialVersionUID = 1;

  private final String certificate;

  RejectedCertificateException(X509Certificate leaf, CertificateException reason) {
    // The JDK chooses the TLS alert, such as certificate_expired, by the direct cause.
    super(reason.getMessage(), Objects.requireNonNullElse(reason.getCause(), reason));
    certificate =
        "subject=" + leaf.getSubjectX500Principal() + " issuer=" + leaf.getIssuerX500Principal();
  }

  /// Identifies the certificate with the log fields `subject` and `issuer`.
  public String certificate() {
    return certificate;
  }
}
