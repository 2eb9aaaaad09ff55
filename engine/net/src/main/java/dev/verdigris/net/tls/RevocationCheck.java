package dev.verdigris.net.tls;

import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.Certificate;
import java.security.cert.PKIXCertPathChecker;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Rejects a certificate path that contains a revoked certificate. The JDK's own check would also
/// reject a certificate whose CA has no CRL, or only an expired one.
///
/// The JDK clones this checker for each path.
final class RevocationCheck extends PKIXCertPathChecker {
  private final Revocations revocations;
  private final List<X509Certificate> authorities;
  private @Nullable X509Certificate issuer;

  RevocationCheck(Revocations revocations, List<X509Certificate> authorities) {
    this.revocations = revocations;
    this.authorities = authorities;
  }

  @Override
  public void init(boolean forward) {
    issuer = null;
  }

  /// Paths are checked in reverse order, starting with the certificate that the CA issued.
  @Override
  public boolean isForwardCheckingSupported() {
    return false;
  }

  @Override
  public @Nullable Set<String> getSupportedExtensions() {
    return null;
  }

  @Override
  public void check(Certificate certificate, Collection<String> unresolved)
      throws CertPathValidatorException {
    var next = (X509Certificate) certificate;
    Optional<String> revoked =
        revocations.findRevocation(next, issuer == null ? authorities : List.of(issuer));
    if (revoked.isPresent()) {
      throw new CertPathValidatorException(revoked.get(), null, null, -1, BasicReason.REVOKED);
    }
    issuer = next;
  }
}
