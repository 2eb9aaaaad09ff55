package dev.verdigris.pki;

import dev.verdigris.net.tls.TlsException;

/// The certificate state of one node. Thread-safe.
record NodePki(
    PkiFiles files,
    TrustStore trust,
    RevocationStore revocations,
    SigningKeys keys,
    Cluster cluster) {
  static NodePki open(PkiFiles files, Cluster cluster) throws TlsException, PkiException {
    var trust = new TrustStore(files);
    return new NodePki(
        files, trust, new RevocationStore(files), new SigningKeys(files, trust), cluster);
  }

  /// Returns the nodes as the replicated records list them.
  Roster roster() {
    return new Roster(cluster.nodes(), cluster.running(), revocations);
  }

  String currentPin() {
    return Digests.pin(trust.current());
  }
}
