package dev.verdigris.net.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Objects;

/// The remote side of a handshake presented an invalid certificate. The message identifies it with the
/// fields `subject` and `issuer`, and the cause has the reason.
public final class RejectedCertificateException extends CertificateException {
  private static final long serialVersionUID = 1;

  RejectedCertificateException(X509Certificate leaf, CertificateException reason) {
    // The JDK chooses the TLS alert, such as certificate_expired, by the direct cause.
    super(
        "subject=" + leaf.getSubjectX500Principal() + " issuer=" + leaf.getIssuerX500Principal(),
        Objects.requireNonNullElse(reason.getCause(), reason));
  }
}
