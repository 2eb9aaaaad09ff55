package dev.verdigris.access;

import java.io.IOException;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.security.spec.PSSParameterSpec;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Computes channel binding data: a value that both ends of one TLS connection share, and that
/// differs if a man in the middle terminates TLS.
final class ChannelBinding {
  private static final Pattern SHA_WITH = Pattern.compile("SHA(\\d+)WITH.*");

  private ChannelBinding() {}

  /// Returns the `tls-server-end-point` hash of the server's certificate (RFC 5929 section 4).
  ///
  /// @return null if no hash is defined for the certificate's signature algorithm, as for Ed25519
  static byte @Nullable [] endPoint(X509Certificate certificate) {
    try {
      String digestAlgorithm = digestAlgorithm(certificate);
      return digestAlgorithm == null
          ? null
          : MessageDigest.getInstance(digestAlgorithm).digest(certificate.getEncoded());
    } catch (GeneralSecurityException _) {
      return null;
    }
  }

  private static @Nullable String digestAlgorithm(X509Certificate certificate)
      throws GeneralSecurityException {
    String name = certificate.getSigAlgName().toUpperCase(Locale.ROOT);
    if (name.equals("RSASSA-PSS")) {
      return pssDigestAlgorithm(certificate);
    }
    if (name.startsWith("MD5") || name.startsWith("SHA1")) {
      return "SHA-256";
    }
    Matcher sha = SHA_WITH.matcher(name);
    return sha.matches() ? "SHA-" + sha.group(1) : null;
  }

  private static @Nullable String pssDigestAlgorithm(X509Certificate certificate)
      throws GeneralSecurityException {
    byte[] encoded = certificate.getSigAlgParams();
    if (encoded == null) {
      return null;
    }
    try {
      var parameters = AlgorithmParameters.getInstance("RSASSA-PSS");
      parameters.init(encoded);
      return parameters.getParameterSpec(PSSParameterSpec.class).getDigestAlgorithm();
    } catch (IOException malformed) {
      throw new GeneralSecurityException(malformed);
    }
  }
}
