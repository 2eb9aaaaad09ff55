package dev.verdigris.net.tls;

import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECPoint;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.SECNamedCurves;
import org.bouncycastle.asn1.x9.X9ECParameters;

/// Derives public keys with Bouncy Castle. The JDK has no method for that, and its first operation on
/// P-256 computes a table, which would take a tenth of a node's start.
final class EllipticCurves {
  private EllipticCurves() {}

  /// Returns the public key's point, or empty if the curve is unknown or the key is invalid.
  static Optional<ECPoint> publicPointOf(ECPrivateKey key) {
    var parameters =
        PrivateKeyInfo.getInstance(key.getEncoded()).getPrivateKeyAlgorithm().getParameters();
    X9ECParameters curve =
        parameters instanceof ASN1ObjectIdentifier name ? SECNamedCurves.getByOID(name) : null;
    return Optional.ofNullable(curve)
        .map(known -> known.getG().multiply(key.getS()).normalize())
        .filter(point -> !point.isInfinity())
        .map(point ->
            new ECPoint(point.getXCoord().toBigInteger(), point.getYCoord().toBigInteger()));
  }
}
