package dev.verdigris.pki;

import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.NodeSubject;
import dev.verdigris.net.tls.Revocations;
import dev.verdigris.net.tls.TlsException;
import java.nio.file.Path;
import java.security.cert.X509CRL;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The revocations that this node knows, in a file that `gossip.tls.crl_file` also specifies.
///
/// Each revoked ID has its own CRL, which any signer may sign. An ID is that of a node, an unlimited
/// token or a [retirement of roots][TrustStore#retirementId]. A list is discarded only when it
/// [ends][Lifetimes] or is [obsolete][RevocationExchange#obsoleteIds], so it does not matter in which order, how often or from
/// whom a node receives the lists.
/// Thread-safe.
final class RevocationStore {
  /// Signers revoke no more IDs than this.
  static final int NODES_MAX = 10_000;

  private final Path file;
  private volatile List<X509CRL> lists;
  private volatile Map<String, X509CRL> byId;
  private volatile List<X509CRL> unsaved = List.of();

  RevocationStore(PkiFiles files) throws TlsException {
    this.file = files.revocations();
    this.lists =
        Revocations.load(List.of(file)).lists().stream()
            .map(Revocations.RevocationList::content)
            .toList();
    this.byId = index(lists);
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

  Map<String, X509CRL> byId() {
    return byId;
  }

  boolean isRevoked(String id) {
    return byId.containsKey(id);
  }

  /// Returns the IDs whose revocations have outlasted the certificates or tokens that they cover.
  Set<String> endedIds(Instant now) {
    return byId.entrySet().stream()
        .filter(each -> hasEnded(each.getValue(), now))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  static boolean hasEnded(X509CRL list, Instant now) {
    return list.getNextUpdate() != null && list.getNextUpdate().toInstant().isBefore(now);
  }

  /// Returns the lists that revoke any of `ids`.
  List<X509CRL> listsFor(List<String> ids) {
    Map<String, X509CRL> known = byId;
    return ids.stream().flatMap(id -> Stream.ofNullable(known.get(id))).toList();
  }

  /// Adds those of the authentic lists that revoke a further ID. They apply even if the file cannot be
  /// written; [#save] then reports that.
  synchronized void add(List<X509CRL> more) {
    addUnsaved(more);
    trySave();
  }

  /// Does the same as [#add] without waiting for the disk.
  synchronized void addUnsaved(List<X509CRL> more) {
    var added = new HashMap<>(index(more));
    added.keySet().removeAll(byId.keySet());
    if (!added.isEmpty()) {
      unsaved = Chains.concat(unsaved, List.copyOf(added.values()));
      lists = Chains.concat(lists, List.copyOf(added.values()));
      byId = index(lists);
    }
  }

  void trySave() {
    try {
      save();
    } catch (TlsException _) {
      // The next synchronization tries again, and logs the reason.
    }
  }

  /// Returns the lists that the file lacks.
  List<X509CRL> unsaved() {
    return unsaved;
  }

  /// Writes the file if it lacks any list.
  synchronized void save() throws TlsException {
    if (!unsaved.isEmpty()) {
      replace(lists);
    }
  }

  synchronized void remove(Set<String> ids) throws TlsException {
    replace(
        lists.stream()
            .filter(each -> NodeSubject.idRevokedBy(each).filter(ids::contains).isEmpty())
            .toList());
  }

  private void replace(List<X509CRL> all) throws TlsException {
    CertificateFiles.writeRevocations(file, all);
    unsaved = List.of();
    lists = all;
    byId = index(all);
  }
}
