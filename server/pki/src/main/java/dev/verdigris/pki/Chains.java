package dev.verdigris.pki;

import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Encodes and verifies certificate chains, in which each certificate is followed by its issuer's.
final class Chains {
  /// A longer chain is invalid. The longest that signers issue has six certificates.
  private static final int LENGTH_MAX = 8;

  private Chains() {}

  /// Returns the first of `roots` that is reached from the start of `chain`, or empty if none is.
  ///
  /// Dates are not checked, because a certificate that a wrong clock issued must be renewable.
  static Optional<X509Certificate> rootOf(
      List<X509Certificate> chain, List<X509Certificate> roots) {
    int authoritiesBelow = 0;
    for (int i = 0; i < Math.min(chain.size(), LENGTH_MAX); i++) {
      X509Certificate each = chain.get(i);
      if (i > 0
          && (each.getBasicConstraints() < authoritiesBelow
              || !isIssuedBy(chain.get(i - 1), each))) {
        break;
      }
      Optional<X509Certificate> root =
          roots.stream().filter(one -> isIssuedBy(each, one)).findFirst();
      if (root.isPresent()) {
        return root;
      }
      authoritiesBelow += each.getBasicConstraints() < 0 ? 0 : 1;
    }
    return Optional.empty();
  }

  /// Returns whether `chain` starts with a CA, and leads to one of `roots`.
  static boolean isAuthority(List<X509Certificate> chain, List<X509Certificate> roots) {
    return rootOf(chain, roots).isPresent() && chain.getFirst().getBasicConstraints() >= 0;
  }

  static boolean isIssuedBy(X509Certificate certificate, X509Certificate issuer) {
    if (!certificate.getIssuerX500Principal().equals(issuer.getSubjectX500Principal())) {
      return false;
    }
    try {
      certificate.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException _) {
      return false;
    }
  }

  /// Returns the common name of a certificate whose subject has no other attribute.
  static String nameOf(X509Certificate certificate) {
    return certificate.getSubjectX500Principal().getName().replaceFirst("^CN=", "");
  }

  static <T> List<T> concat(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  /// Returns the certificates in Base64, separated by commas.
  static String encode(List<X509Certificate> chain) {
    var encoded = new ArrayList<String>();
    try {
      for (X509Certificate each : chain) {
        encoded.add(Base64.getEncoder().encodeToString(each.getEncoded()));
      }
    } catch (CertificateException e) {
      throw new IllegalStateException("cannot encode a certificate that was parsed", e);
    }
    return String.join(",", encoded);
  }

  /// Returns an empty chain if `text` is malformed.
  static List<X509Certificate> decode(String text) {
    var chain = new ArrayList<X509Certificate>();
    try {
      for (String each : text.split(",", -1)) {
        chain.add(parse(Base64.getDecoder().decode(each)));
      }
    } catch (CertificateException | IllegalArgumentException _) {
      return List.of();
    }
    return List.copyOf(chain);
  }

  static X509Certificate parse(byte[] encoded) throws CertificateException {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(encoded));
  }
}
