package dev.verdigris.pki;

import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.NodeSubject;
import dev.verdigris.net.tls.Revocations;
import dev.verdigris.net.tls.TlsException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The revocations that this node knows, in a file that `gossip.tls.crl_file` also specifies.
///
/// Each revoked node has its own CRL, signed by the CA. The set only grows, so it does not matter in
/// which order, how often or from whom a node receives the lists. Thread-safe.
final class RevocationStore {
  /// The signer revokes no more nodes than this.
  static final int NODES_MAX = 10_000;

  private final Path file;
  private final X509Certificate authority;
  private volatile List<X509CRL> lists;
  private volatile Map<String, X509CRL> byNode;

  private RevocationStore(Path file, X509Certificate authority, List<X509CRL> lists) {
    this.file = file;
    this.authority = authority;
    this.lists = lists;
    this.byNode = index(lists);
  }

  static RevocationStore open(PkiFiles files) throws TlsException {
    return new RevocationStore(
        files.revocations(),
        files.loadAuthority(),
        Revocations.load(List.of(files.revocations())).lists().stream()
            .map(Revocations.RevocationList::content)
            .toList());
  }

  private static Map<String, X509CRL> index(List<X509CRL> lists) {
    var index = new HashMap<String, X509CRL>();
    lists.forEach(list -> NodeSubject.idRevokedBy(list).ifPresent(id -> index.put(id, list)));
    return Map.copyOf(index);
  }

  /// Returns all lists. The first is empty, because the file must contain at least one.
  List<X509CRL> lists() {
    return lists;
  }

  /// Returns the list of each revoked node, by [NodeSubject#id].
  Map<String, X509CRL> byNode() {
    return byNode;
  }

  boolean isRevoked(NodeSubject node) {
    return byNode.containsKey(node.id());
  }

  /// Returns the list in `encoded`, or empty unless the CA has signed it to revoke the node `id`.
  Optional<X509CRL> authenticate(String id, byte[] encoded) {
    try {
      X509CRL list = SignerProtocol.revocationList(encoded);
      list.verify(authority.getPublicKey());
      return NodeSubject.idRevokedBy(list).filter(id::equals).map(_ -> list);
    } catch (GeneralSecurityException _) {
      return Optional.empty();
    }
  }

  /// Durably adds authentic lists.
  synchronized void add(List<X509CRL> more) throws TlsException {
    List<X509CRL> all = Stream.concat(lists.stream(), more.stream()).distinct().toList();
    CertificateFiles.writeRevocations(file, all);
    lists = all;
    byNode = index(all);
  }
}
