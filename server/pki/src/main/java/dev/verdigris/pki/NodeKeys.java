package dev.verdigris.pki;

import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.Credentials;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.util.List;

/// The new keys that a node offers to a signer, before it knows that signer's version.
///
/// @param p256 the only curve that Envoy accepts by default
/// @param p384 the only curve that a signer of version 0.2.0 certifies
record NodeKeys(KeyPair p256, KeyPair p384) {
  static NodeKeys generate() {
    return new NodeKeys(CertificateAuthority.newLeafKeys(), CertificateAuthority.newKeys());
  }

  /// Returns a node's chain with the key that the signer has certified.
  Credentials with(List<X509Certificate> chain) {
    KeyPair certified = chain.getFirst().getPublicKey().equals(p256.getPublic()) ? p256 : p384;
    return new Credentials(certified.getPrivate(), chain);
  }
}
