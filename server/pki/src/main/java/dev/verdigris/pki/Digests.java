package dev.verdigris.pki;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.HexFormat;

/// Hashes and random values, as lowercase hexadecimal strings.
final class Digests {
  private static final SecureRandom RANDOM = new SecureRandom();

  private Digests() {}

  static String random(int length) {
    var bytes = new byte[length];
    RANDOM.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  static String sha256(byte[] content) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  /// Returns the hash of a certificate's public key.
  static String pin(X509Certificate certificate) {
    return sha256(certificate.getPublicKey().getEncoded());
  }
}
