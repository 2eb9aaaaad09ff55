package dev.verdigris.net.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.PKIXCertPathChecker;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.NameConstraintValidatorException;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.PKIXNameConstraintValidator;
import org.jspecify.annotations.Nullable;

/// Rejects a certificate path with a CA that may not issue it. This adds what the JDK omits: the
/// extended key usage of each CA, and the dates, path length and name constraints of the trusted one.
///
/// The JDK clones this checker for each path.
final class AuthorityCheck extends PKIXCertPathChecker {
  private final List<X509Certificate> authorities;
  private final KeyPurposeId purpose;

  /// The certificates checked so far, starting with the one that a trusted CA issued.
  private List<X509Certificate> path = List.of();

  AuthorityCheck(List<X509Certificate> authorities, KeyPurposeId purpose) {
    this.authorities = authorities;
    this.purpose = purpose;
  }

  @Override
  public void init(boolean forward) {
    path = List.of();
  }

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
    if (!path.isEmpty()) {
      checkPurpose(path.getLast());
    }
    path = Stream.concat(path.stream(), Stream.of((X509Certificate) certificate)).toList();
    checkAnchors();
  }

  /// Several trusted CAs can have the issuer's name, as after a renewal, and one fit issuer suffices.
  /// Signatures are costly, so they are verified again only if one of these CAs is unfit.
  private void checkAnchors() throws CertPathValidatorException {
    var fit = new ArrayList<X509Certificate>();
    CertPathValidatorException objection = null;
    for (X509Certificate each : authorities) {
      if (each.getSubjectX500Principal().equals(path.getFirst().getIssuerX500Principal())) {
        try {
          checkAnchor(each);
          fit.add(each);
        } catch (CertPathValidatorException unfit) {
          objection = unfit;
        }
      }
    }
    if (objection != null && fit.stream().noneMatch(this::hasSignedPath)) {
      throw objection;
    }
  }

  private boolean hasSignedPath(X509Certificate anchor) {
    try {
      path.getFirst().verify(anchor.getPublicKey());
      return true;
    } catch (GeneralSecurityException _) {
      return false;
    }
  }

  private void checkAnchor(X509Certificate anchor) throws CertPathValidatorException {
    try {
      anchor.checkValidity();
    } catch (CertificateException _) {
      throw unfit(
          anchor,
          "is valid only from %s to %s"
              .formatted(anchor.getNotBefore().toInstant(), anchor.getNotAfter().toInstant()));
    }
    checkPurpose(anchor);
    checkPathLength(anchor);
    checkNames(anchor);
  }

  private void checkPurpose(X509Certificate authority) throws CertPathValidatorException {
    try {
      List<String> allowed = authority.getExtendedKeyUsage();
      if (allowed != null
          && !allowed.contains(purpose.getId())
          && !allowed.contains(KeyPurposeId.anyExtendedKeyUsage.getId())) {
        String role = purpose.equals(KeyPurposeId.id_kp_clientAuth) ? "client" : "server";
        throw unfit(authority, "may not issue " + role + " certificates");
      }
    } catch (CertificateParsingException _) {
      throw unfit(authority, "has a malformed extended key usage");
    }
  }

  /// Self-issued certificates do not count (RFC 5280, section 4.2.1.9).
  private void checkPathLength(X509Certificate anchor) throws CertPathValidatorException {
    int limit = anchor.getBasicConstraints(); // negative for X.509 version 1, which has no limit
    long intermediates =
        path.subList(0, path.size() - 1).stream()
            .filter(each -> !each.getSubjectX500Principal().equals(each.getIssuerX500Principal()))
            .count();
    if (limit >= 0 && intermediates > limit) {
      throw unfit(anchor, "allows at most " + limit + " intermediate CAs");
    }
  }

  /// The JDK's matcher would treat a user's common name as a DNS name, and reject it.
  private void checkNames(X509Certificate anchor) throws CertPathValidatorException {
    byte[] extension = anchor.getExtensionValue(Extension.nameConstraints.getId());
    if (extension == null) {
      return;
    }
    try {
      var constraints = NameConstraints.getInstance(contentOf(extension));
      var validator = new PKIXNameConstraintValidator();
      if (constraints.getPermittedSubtrees() != null) {
        validator.intersectPermittedSubtree(constraints.getPermittedSubtrees());
      }
      if (constraints.getExcludedSubtrees() != null) {
        List.of(constraints.getExcludedSubtrees()).forEach(validator::addExcludedSubtree);
      }
      for (X509Certificate each : path) {
        for (GeneralName name : namesOf(each)) {
          validator.checkPermitted(name);
          validator.checkExcluded(name);
        }
      }
    } catch (NameConstraintValidatorException | IllegalArgumentException _) {
      throw unfit(anchor, "may not issue certificates for these names");
    }
  }

  private static List<GeneralName> namesOf(X509Certificate certificate) {
    var names = new ArrayList<GeneralName>();
    names.add(
        new GeneralName(X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded())));
    byte[] alternatives = certificate.getExtensionValue(Extension.subjectAlternativeName.getId());
    if (alternatives != null) {
      names.addAll(List.of(GeneralNames.getInstance(contentOf(alternatives)).getNames()));
    }
    return names;
  }

  private static byte[] contentOf(byte[] extension) {
    return ASN1OctetString.getInstance(extension).getOctets();
  }

  private static CertPathValidatorException unfit(X509Certificate authority, String reason) {
    return new CertPathValidatorException(
        "its CA " + authority.getSubjectX500Principal() + " " + reason);
  }
}
