package dev.verdigris.pki;

import dev.verdigris.net.tls.NodeSubject;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.StoreException;
import java.security.GeneralSecurityException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Exchanges revocations with the other nodes through replicated records.
///
/// The records are only a carrier, and need not be trusted: one counts if a CA under a trusted root
/// has signed it, nodes store the revocations separately, and signers restore a record that was
/// changed or deleted, or whose root was retired. A value is a CRL in Base64 and, unless the first
/// root has signed it, a space and the chain of its issuer. Not thread-safe.
final class RevocationExchange {
  /// A record outlasts its revocation by this much, or a node with a slower clock would restore it.
  private static final Duration RECORD_MARGIN = Duration.ofDays(1);

  private final InstantSource clock;
  private final Cluster cluster;
  private final TrustStore trust;
  private final RevocationStore known;
  private final Map<String, String> verified = new HashMap<>(); // at most one value per known ID
  private List<X509Certificate> verifiedWith = List.of();
  private Set<String> announced = Set.of();

  RevocationExchange(NodePki pki, InstantSource clock) {
    this.cluster = pki.cluster();
    this.trust = pki.trust();
    this.known = pki.revocations();
    this.clock = clock;
  }

  /// Adds the authentic revocations that this node did not know. The caller saves them.
  void receive() {
    receive(cluster.relayedRevocations()); // first, because the database may be unreadable
    receive(cluster.read(Cluster.REVOCATIONS));
  }

  private void receive(Map<String, String> records) {
    var received = new ArrayList<X509CRL>();
    records.forEach((id, value) -> {
      if (!known.isRevoked(id) && !hasEnded(value, clock.instant())) {
        authenticate(id, value).ifPresent(received::add);
      }
    });
    known.addUnsaved(received);
  }

  /// Discards the revocations that are no longer needed.
  ///
  /// @param obsolete see [#obsoleteIds]
  /// @param deletesRecords whether this is a signer
  void prune(Set<String> obsolete, boolean deletesRecords) throws TlsException {
    if (deletesRecords) {
      Instant limit = clock.instant().minus(RECORD_MARGIN);
      var records = new HashMap<>(cluster.read(Cluster.REVOCATIONS));
      records
          .entrySet()
          .removeIf(e -> known.isRevoked(e.getKey()) || !hasEnded(e.getValue(), limit));
      obsolete.forEach(id -> records.put(id, ""));
      if (!records.isEmpty()) {
        cluster.update(Cluster.REVOCATIONS, all -> all.keySet().removeAll(records.keySet()));
      }
    }
    var ids = new HashSet<>(obsolete);
    ids.addAll(known.endedIds(clock.instant()));
    if (!ids.isEmpty()) {
      known.remove(ids);
      verified.keySet().removeAll(ids);
    }
  }

  private static boolean hasEnded(String value, Instant now) {
    return decode(value).filter(list -> RevocationStore.hasEnded(list, now)).isPresent();
  }

  /// Writes the known revocations that have no authentic record.
  ///
  /// @param issuer signs those that the root has not signed; null if this node is not a signer
  void publish(SigningKeys.@Nullable Issuer issuer) throws GeneralSecurityException {
    if (!verifiedWith.equals(trust.roots())) {
      verifiedWith = trust.roots();
      verified.clear();
    }
    Map<String, String> stored = cluster.read(Cluster.REVOCATIONS);
    Map<String, String> relayed = cluster.relayedRevocations();
    var missing = new HashMap<String, String>();
    for (var each : known.byId().entrySet()) {
      String id = each.getKey();
      String own = encode(each.getValue(), List.of());
      String found = stored.getOrDefault(id, "");
      if (issuer == null && found.startsWith(own)) {
        continue; // only a signer could replace the chain
      }
      if (found.equals(verified.get(id)) || authenticate(id, found).isPresent()) {
        verified.put(id, found);
      } else if (authenticate(id, own).isPresent()) {
        missing.put(id, own);
      } else if (authenticate(id, relayed.getOrDefault(id, "")).isPresent()) {
        missing.put(id, relayed.get(id));
      } else if (issuer != null) {
        Instant from = each.getValue().getThisUpdate().toInstant();
        Instant until = each.getValue().getNextUpdate().toInstant();
        X509CRL list = issuer.authority().revokeNode(id, null, from, until);
        missing.put(id, encode(list, issuer.path()));
      }
    }
    if (missing.isEmpty()) {
      return;
    }
    try {
      cluster.update(Cluster.REVOCATIONS, all -> all.putAll(missing));
    } catch (StoreException | SqliteException failure) {
      var own = new HashMap<>(missing);
      own.keySet().removeAll(announced);
      own.keySet().removeIf(id -> authenticate(id, relayed.getOrDefault(id, "")).isPresent());
      if (!own.isEmpty()) {
        cluster.announceRevocations(own); // The peers store them instead.
      }
      announced = Set.copyOf(missing.keySet());
      throw failure;
    }
  }

  static String encode(X509CRL list, List<X509Certificate> issuer) throws GeneralSecurityException {
    return (Base64.getEncoder().encodeToString(list.getEncoded()) + " " + Chains.encode(issuer))
        .strip();
  }

  private static Optional<X509CRL> decode(String value) {
    try {
      return Optional.ofNullable(
          SignerProtocol.revocationList(Base64.getDecoder().decode(value.split(" ", 2)[0])));
    } catch (GeneralSecurityException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /// Returns the list in `value`, or empty unless a trusted CA has signed it to revoke `id`.
  Optional<X509CRL> authenticate(String id, String value) {
    String[] parts = value.split(" ", 2);
    List<X509Certificate> chain = parts.length == 2 ? Chains.decode(parts[1]) : List.of();
    // A later root is followed by its cross-certificate, whose issuer may have been retired.
    List<X509Certificate> issuers =
        Chains.isAuthority(chain, trust.roots()) ? chain.subList(0, 1) : trust.roots();
    try {
      X509CRL list = decode(value).orElse(null);
      for (X509Certificate issuer : issuers) {
        if (list != null
            && list.getIssuerX500Principal().equals(issuer.getSubjectX500Principal())) {
          list.verify(issuer.getPublicKey());
          return NodeSubject.idRevokedBy(list).filter(id::equals).map(_ -> list);
        }
      }
      return Optional.empty();
    } catch (GeneralSecurityException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /// Returns the IDs that no longer need a revocation, because it preceded the current root, all
  /// earlier roots are retired, and the node's last certificate has expired. Until then a signer would
  /// renew that certificate if it had it on record, as it does again after a restore.
  Set<String> obsoleteIds() {
    if (trust.isRotating() || !known.isRevoked(trust.retirementId())) {
      return Set.of();
    }
    Instant rotated =
        trust.current().getNotAfter().toInstant().minus(Enrollment.AUTHORITY_LIFETIME);
    Instant retired =
        known.listsFor(List.of(trust.retirementId())).getFirst().getThisUpdate().toInstant();
    Instant expired = clock.instant().minus(PkiConfig.CERTIFICATE_LIFETIME.multipliedBy(2));
    Instant limit = Collections.min(List.of(rotated, retired, expired)).minus(Duration.ofDays(1));
    Set<String> certified =
        cluster.nodes().stream()
            .filter(each -> each.expires().isAfter(clock.instant()))
            .map(Ledger.Entry::id)
            .collect(Collectors.toSet());
    return known.byId().entrySet().stream()
        .filter(each -> each.getValue().getThisUpdate().toInstant().isBefore(limit))
        .map(Map.Entry::getKey)
        .filter(id -> !certified.contains(id))
        .collect(Collectors.toSet());
  }
}
