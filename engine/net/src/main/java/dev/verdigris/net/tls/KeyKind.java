package dev.verdigris.net.tls;

import dev.verdigris.net.tls.TlsException.Code;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Set;

/// Which keys a certificate may have. With any other, nodes would start and never meet.
final class KeyKind {
  private static final int RSA_BITS_MIN = 1_024;
  private static final int RSA_BITS_MAX = 8_192;
  private static final Set<Integer> CURVE_BITS = Set.of(256, 384, 521);

  private KeyKind() {}

  /// @throws TlsException with the kinds that work, if this is none of them
  static void check(PublicKey key, Path file) throws TlsException {
    boolean works =
        switch (key) {
          case RSAPublicKey rsa ->
              key.getAlgorithm().equals("RSA")
                  && rsa.getModulus().bitLength() >= RSA_BITS_MIN
                  && rsa.getModulus().bitLength() <= RSA_BITS_MAX;
          case ECPublicKey ec -> CURVE_BITS.contains(ec.getParams().getOrder().bitLength());
          case EdECPublicKey edwards -> edwards.getParams().getName().equals("Ed25519");
          default -> false;
        };
    if (!works) {
      throw new TlsException(
          Code.KIND,
          "the certificate in "
              + file
              + " has a key of a kind"
              + " that nodes do not speak ("
              + described(key)
              + "). These work: EC with the"
              + " curve P-256, P-384 or P-521, Ed25519, and RSA of "
              + RSA_BITS_MIN
              + " to "
              + RSA_BITS_MAX
              + " bits");
    }
  }

  private static String described(PublicKey key) {
    return switch (key) {
      case RSAPublicKey rsa -> key.getAlgorithm() + " of " + rsa.getModulus().bitLength() + " bits";
      case EdECPublicKey edwards -> edwards.getParams().getName();
      default -> key.getAlgorithm();
    };
  }
}
