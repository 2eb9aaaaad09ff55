package dev.verdigris.net.tls;

import dev.verdigris.net.tls.TlsException.Code;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Set;

/// The supported key types. With any other type, nodes would start but fail every handshake.
final class KeyTypes {
  private static final int RSA_BITS_MIN = 1_024;
  private static final int RSA_BITS_MAX = 8_192;
  private static final Set<Integer> CURVE_BITS = Set.of(256, 384, 521);

  private KeyTypes() {}

  /// @throws TlsException if the key type is not supported; the message lists the supported ones
  static void check(PublicKey key, Path file) throws TlsException {
    boolean supported =
        switch (key) {
          case RSAPublicKey rsa ->
              key.getAlgorithm().equals("RSA")
                  && rsa.getModulus().bitLength() >= RSA_BITS_MIN
                  && rsa.getModulus().bitLength() <= RSA_BITS_MAX;
          case ECPublicKey ec -> CURVE_BITS.contains(ec.getParams().getOrder().bitLength());
          case EdECPublicKey edwards -> edwards.getParams().getName().equals("Ed25519");
          default -> false;
        };
    if (!supported) {
      throw new TlsException(
          Code.KEY_TYPE,
          "the certificate in "
              + file
              + " has an unsupported key type ("
              + describe(key)
              + "). Supported types: EC with the"
              + " curve P-256, P-384 or P-521, Ed25519, and RSA of "
              + RSA_BITS_MIN
              + " to "
              + RSA_BITS_MAX
              + " bits");
    }
  }

  private static String describe(PublicKey key) {
    return switch (key) {
      case RSAPublicKey rsa -> key.getAlgorithm() + " of " + rsa.getModulus().bitLength() + " bits";
      case EdECPublicKey edwards -> edwards.getParams().getName();
      default -> key.getAlgorithm();
    };
  }
}
