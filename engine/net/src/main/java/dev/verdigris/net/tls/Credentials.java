package dev.verdigris.net.tls;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A private key and its certificate chain, leaf certificate first.
///
/// @param chain not empty; the public key of the first certificate matches `key`
public record Credentials(PrivateKey key, List<X509Certificate> chain) {
  public Credentials {
    chain = List.copyOf(chain);
    if (chain.isEmpty()) {
      throw new IllegalArgumentException("a chain must have at least one certificate");
    }
  }

  /// Like [#load(KeyFiles)], for a key without a password.
  public static Credentials load(Path certificateFile, Path keyFile) throws TlsException {
    return load(new KeyFiles(certificateFile, keyFile));
  }

  /// Reads a certificate chain and its key, each PEM or DER. The leaf certificate may be anywhere
  /// in its file.
  ///
  /// @throws TlsException if a file is unreadable, the key type is not supported, or the key
  ///     matches none of the certificates
  public static Credentials load(KeyFiles files) throws TlsException {
    Path certificateFile = files.certificate();
    var chain = new ArrayList<>(CertificateFiles.readCertificates(certificateFile));
    KeyTypes.check(chain.getFirst().getPublicKey(), certificateFile);
    PrivateKey key = CertificateFiles.readKey(files.key(), files.password());
    for (X509Certificate each : chain) {
      if (keysMatch(key, each.getPublicKey())) {
        KeyTypes.check(each.getPublicKey(), certificateFile);
        chain.remove(each);
        chain.addFirst(each);
        return new Credentials(key, chain);
      }
    }
    throw new TlsException(
        TlsException.Code.MISMATCH,
        "the key in " + files.key() + " does not match the certificate in " + certificateFile);
  }

  /// Writes the key (mode 0600) and the chain as PEM, each file atomically.
  ///
  /// @throws TlsException before anything is written, if a file exists and `existing` forbids
  ///     replacing it
  public void save(Path certificateFile, Path keyFile, CertificateFiles.Existing existing)
      throws TlsException {
    CertificateFiles.requireAbsent(existing, certificateFile, keyFile);
    CertificateFiles.writeKey(keyFile, key, existing);
    CertificateFiles.writeCertificates(certificateFile, chain, existing);
  }

  /// Returns the leaf certificate.
  public X509Certificate certificate() {
    return chain.getFirst();
  }

  /// Returns the leaf certificate and, if the chain has it, its issuer's. The rest of a chain can be
  /// cross-signed roots, whose expiry is harmless.
  List<X509Certificate> leafAndIssuer() {
    X509Certificate leaf = certificate();
    return chain.stream()
        .filter(each ->
            each.equals(leaf)
                || each.getSubjectX500Principal().equals(leaf.getIssuerX500Principal()))
        .toList();
  }

  /// Returns whether the keys are a pair, by signing and verifying a sample or by deriving the public key.
  public static boolean keysMatch(PrivateKey key, PublicKey publicKey) {
    if (!key.getAlgorithm().equals(publicKey.getAlgorithm())) {
      return false;
    }
    if (key instanceof ECPrivateKey secret && publicKey instanceof ECPublicKey point) {
      return EllipticCurves.publicPointOf(secret).equals(Optional.of(point.getW()));
    }
    byte[] sample = "do these belong together".getBytes(StandardCharsets.UTF_8);
    try {
      var signature = Signature.getInstance(signatureAlgorithm(key));
      signature.initSign(key);
      signature.update(sample);
      byte[] signed = signature.sign();
      signature.initVerify(publicKey);
      signature.update(sample);
      return signature.verify(signed);
    } catch (GeneralSecurityException _) {
      return false;
    }
  }

  private static String signatureAlgorithm(PrivateKey key) {
    // An EdDSA key's algorithm is also its signature algorithm.
    return key.getAlgorithm().equals("RSA") ? "SHA384withRSA" : key.getAlgorithm();
  }

  /// Includes only the certificate's subject, so that a key never reaches a log.
  @Override
  public String toString() {
    return "Credentials[" + certificate().getSubjectX500Principal() + "]";
  }
}
