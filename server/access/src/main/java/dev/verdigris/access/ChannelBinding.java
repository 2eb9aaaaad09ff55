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

/// What client and server both know of their TLS connection, and somebody between them does not.
final class ChannelBinding {
  private static final Pattern SHA_WITH = Pattern.compile("SHA(\\d+)WITH.*");

  private ChannelBinding() {}

  /// The hash of the server's certificate that is `tls-server-end-point`: RFC 5929, section 4.
  ///
  /// @return null if the certificate is signed in a way for which there is none, as with Ed25519
  static byte @Nullable [] endPoint(X509Certificate certificate) {
    try {
      String hash = hash(certificate);
      return hash == null ? null : MessageDigest.getInstance(hash).digest(certificate.getEncoded());
    } catch (GeneralSecurityException _) {
      return null;
    }
  }

  private static @Nullable String hash(X509Certificate certificate)
      throws GeneralSecurityException {
    String name = certificate.getSigAlgName().toUpperCase(Locale.ROOT);
    if (name.equals("RSASSA-PSS")) {
      return hashOfPss(certificate);
    }
    if (name.startsWith("MD5") || name.startsWith("SHA1")) {
      return "SHA-256";
    }
    Matcher sha = SHA_WITH.matcher(name);
    return sha.matches() ? "SHA-" + sha.group(1) : null;
  }

  private static @Nullable String hashOfPss(X509Certificate certificate)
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
