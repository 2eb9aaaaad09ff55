package dev.verdigris.pki;

import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.TlsException;
import java.nio.file.Path;

/// The files in `pki.directory`.
public record PkiFiles(Path directory) {
  /// Returns the trusted root certificates, newest first. There are two during a CA rotation.
  public Path authority() {
    return directory.resolve("ca.pem");
  }

  /// Returns the root's private key, which may be kept offline.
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

  /// Returns a signer's intermediate certificate and its private key.
  public Path signer() {
    return directory.resolve("signer.pem");
  }

  /// Returns a signer's list of tokens and nodes.
  Path ledger() {
    return directory.resolve("ledger.tsv");
  }

  /// Returns the proof that each root replaced the one before it.
  Path rotations() {
    return directory.resolve("rotations.txt");
  }

  /// Returns the cluster ID that `join` received. The node adopts it and deletes the file.
  Path clusterId() {
    return directory.resolve("cluster-id");
  }

  /// Returns the [HostIdentity] of the host to which the other files belong.
  Path host() {
    return directory.resolve("host");
  }

  Credentials loadNode() throws TlsException {
    return Credentials.load(node(), node());
  }
}
