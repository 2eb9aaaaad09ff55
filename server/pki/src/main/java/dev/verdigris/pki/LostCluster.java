package dev.verdigris.pki;

import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.store.database.ClusterIdentity;
import dev.verdigris.store.database.ProtectedRecordsFile;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// The CA of a cluster of which only a backup and the CA's key remain. See
/// `docs/design/security.md#the-identity-of-a-cluster`. Immutable.
public final class LostCluster {
  private final CertificateAuthority authority;
  private final List<String> rotations;
  private final List<Ledger.Entry> nodes;

  LostCluster(CertificateAuthority authority, List<String> rotations, List<Ledger.Entry> nodes) {
    this.authority = authority;
    this.rotations = rotations;
    this.nodes = nodes;
  }

  /// Reads a backup. Call this on a platform thread.
  ///
  /// @throws PkiException if `key` is not that of the cluster's CA at the time of the backup
  public static LostCluster read(Path backup, PrivateKey key) throws PkiException {
    List<String> rotations =
        List.copyOf(ProtectedRecordsFile.read(backup, Cluster.ROTATIONS).values());
    // The backup has the certificates of later roots. The first is signed again: a client accepts
    // any certificate with its name and key.
    X509Certificate root =
        rotations.stream()
            .flatMap(each -> Chains.decode(each).stream().limit(1))
            .filter(each -> Credentials.keysMatch(key, each.getPublicKey()))
            .findFirst()
            .or(() -> CertificateAuthority.keysOf(key).map(LostCluster::firstRoot))
            .orElse(null);
    List<String> recorded = ClusterIdentity.of(backup).authorities();
    if (root == null || recorded.isEmpty() || !recorded.getFirst().equals(Digests.pin(root))) {
      throw new PkiException(
          "the key is not that of the CA that the cluster had when it made "
              + backup
              + "; specify that key, or omit --ca-key to create a new CA");
    }
    return new LostCluster(
        CertificateAuthority.of(new Credentials(key, List.of(root))),
        rotations,
        ProtectedRecordsFile.read(backup, Cluster.NODES).values().stream()
            .flatMap(each -> Ledger.Entry.parse(each).stream())
            .toList());
  }

  private static X509Certificate firstRoot(KeyPair keys) {
    Instant until = Instant.now().plus(Enrollment.AUTHORITY_LIFETIME);
    return CertificateAuthority.create(
            CertificateAuthority.ROOT_NAME, keys, TrustStore.VALID_FROM, until)
        .credentials()
        .certificate();
  }

  CertificateAuthority authority() {
    return authority;
  }

  List<String> rotations() {
    return rotations;
  }

  /// Returns the empty list with which the file starts, and a revocation of each lost node.
  List<X509CRL> revocations(Instant now) throws TlsException {
    var lists = new ArrayList<X509CRL>();
    lists.add(authority.issuingFor(Enrollment.AUTHORITY_LIFETIME).revoke(null, List.of(), now));
    for (Ledger.Entry each : nodes) {
      Instant until = Lifetimes.revocationEnd(each, PkiConfig.CERTIFICATE_LIFETIME, now);
      lists.add(authority.revokeNode(each.id(), each.serial(), now, until));
    }
    return lists;
  }
}
