package dev.verdigris.net.tls;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.security.spec.RSAPublicKeySpec;

/// A fixed 2,048-bit RSA key for tests, because generating one often takes several seconds.
public final class KnownRsaKey {
  private static final BigInteger P =
      new BigInteger(
          ""
              + "f213e569541b9fccb01b9143ac5ea2cb79e9161e54160aba35feb84e5c24d3dbcff5fa196f57a930"
              + "1a5411e61cc7be74ad71ba3ad360094d3d94b5695e6ac88e4d5017b46dd9f8cc0ab412c94b223a60"
              + "96280db949ca5ee274f656b38fc7c5e1b8cc47a2b239f85f377c7b16be560499a8b6c6333a46f811"
              + "95a5caa805928fff",
          16);
  private static final BigInteger Q =
      new BigInteger(
          ""
              + "e5ab53244a7d2cf7c4fb560decccfda9cf2b978274a81f620da67427a02b0fb48eb78fd72c03237d"
              + "97de79235818a7ef97930b978051d925797b361016521fd924bfe2a5c1cd9fbd50d0938046301218"
              + "0f42a7393386146d0ea8c0f2e942858f238d9ecc6ea43df549eb1be209692d21e078966ab61fa363"
              + "2af041a92c54b39d",
          16);
  private static final BigInteger E = BigInteger.valueOf(65_537);

  private KnownRsaKey() {}

  public static KeyPair pair() throws GeneralSecurityException {
    BigInteger p1 = P.subtract(BigInteger.ONE);
    BigInteger q1 = Q.subtract(BigInteger.ONE);
    BigInteger d = E.modInverse(p1.multiply(q1));
    BigInteger n = P.multiply(Q);
    KeyFactory factory = KeyFactory.getInstance("RSA");
    return new KeyPair(
        factory.generatePublic(new RSAPublicKeySpec(n, E)),
        factory.generatePrivate(
            new RSAPrivateCrtKeySpec(n, E, d, P, Q, d.mod(p1), d.mod(q1), Q.modInverse(P))));
  }
}
