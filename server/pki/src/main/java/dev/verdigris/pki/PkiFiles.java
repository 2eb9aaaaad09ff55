package dev.verdigris.pki;

import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.TlsException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;

/// The files in `pki.directory`.
public record PkiFiles(Path directory) {
  /// Returns the certificate of the cluster's CA.
  public Path authority() {
    return directory.resolve("ca.pem");
  }

  /// Returns the CA's private key, which exists only on the signer.
  public Path authorityKey() {
    return directory.resolve("ca.key");
  }

  /// Returns the file with this node's certificate and its private key.
  public Path node() {
    return directory.resolve("node.pem");
  }

  /// Returns the revocation lists that this node knows.
  public Path revocations() {
    return directory.resolve("revoked.pem");
  }

  /// Returns the signer's list of tokens and nodes.
  Path ledger() {
    return directory.resolve("ledger.tsv");
  }

  Credentials loadNode() throws TlsException {
    return Credentials.load(node(), node());
  }

  X509Certificate loadAuthority() throws TlsException {
    return CertificateFiles.readCertificates(authority()).getFirst();
  }
}
