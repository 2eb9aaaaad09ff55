package dev.verdigris.pki;

import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.TlsException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The tokens and nodes that a signer knows: its [Ledger], merged with the replicated records.
///
/// A limited token is only in the ledger of the signer that created it, so neither a partition nor a
/// restored database lets it exceed its limit. Every change is on disk before its method returns.
/// Not thread-safe.
final class Registry {
  /// At this limit, new tokens are rejected.
  static final int TOKENS_MAX = 1_000;

  /// Beyond this limit, the entries of the nodes that are down and expire first are discarded.
  static final int NODES_MAX = 10_000;

  private final Path file;
  private final TrustStore trust;
  private final RevocationStore revocations;
  private final Cluster cluster;
  private final InstantSource clock;
  private Ledger ledger;

  Registry(
      PkiFiles files,
      TrustStore trust,
      RevocationStore revocations,
      Cluster cluster,
      InstantSource clock)
      throws PkiException {
    this.file = files.ledger();
    this.trust = trust;
    this.revocations = revocations;
    this.cluster = cluster;
    this.clock = clock;
    this.ledger = Ledger.read(file);
  }

  /// Returns the usable tokens that were created under the root of this generation.
  ///
  /// @param wanted selects them by their IDs
  List<Ledger.Token> tokens(int generation, Predicate<String> wanted) {
    Stream<Ledger.Token> shared =
        cluster.read(Cluster.TOKENS).entrySet().stream()
            .filter(each -> wanted.test(each.getKey()))
            .flatMap(each -> SignedText.verify(each.getValue(), trust.roots()).stream())
            .flatMap(signed -> Ledger.Token.parse(signed.text()).stream())
            .filter(Ledger.Token::isUnlimited);
    return Stream.concat(ledger.tokens().stream(), shared)
        .distinct()
        .filter(each -> wanted.test(each.id()) && each.generation() == generation && isUsable(each))
        .toList();
  }

  private boolean isUsable(Ledger.Token token) {
    return token.expires().isAfter(clock.instant())
        && token.generation()
            >= trust.roots().stream().mapToInt(TrustStore::generation).min().orElse(1)
        && !revocations.isRevoked(revocationId(token));
  }

  static String revocationId(Ledger.Token token) {
    return "token-" + token.id();
  }

  void add(Ledger.Token token) throws PkiException, TlsException {
    if (ledger.validAt(clock.instant()).tokens().size() >= TOKENS_MAX) {
      throw new PkiException(
          TOKENS_MAX + " join tokens are active, which is the limit; revoke some of them");
    }
    save(ledger.with(token));
  }

  void use(Ledger.Token token) throws TlsException {
    if (!token.isUnlimited()) {
      save(ledger.with(token.usedOnce()));
    }
  }

  void remove(Ledger.Token token) throws TlsException {
    save(
        new Ledger(
            ledger.tokens().stream().filter(each -> !each.equals(token)).toList(), ledger.nodes()));
  }

  /// Returns the nodes with unexpired certificates. A record replaces the ledger's entry, unless it
  /// gives the node another name: a node must not be able to evade its revocation.
  List<Ledger.Entry> nodes() {
    var byId = new LinkedHashMap<String, Ledger.Entry>();
    ledger.nodes().forEach(each -> byId.put(each.id(), each));
    for (Ledger.Entry each : cluster.nodes()) {
      if (each.expires().isAfter(clock.instant())) {
        byId.merge(
            each.id(), each, (own, other) -> own.subject().equals(other.subject()) ? other : own);
      }
    }
    return new Ledger(List.of(), List.copyOf(byId.values())).validAt(clock.instant()).nodes();
  }

  Roster roster() {
    return new Roster(nodes(), cluster.running(), revocations);
  }

  void add(Ledger.Entry node) throws TlsException {
    cluster.update(Cluster.NODES, all -> all.put(node.id(), node.line()));
    save(ledger.with(node));
  }

  /// Copies to the ledger and to the records what only the other has, and prunes both.
  void synchronize(Credentials signer) throws TlsException {
    var nodes = new ArrayList<>(nodes());

    if (nodes.size() > NODES_MAX) {
      Roster roster = roster();
      nodes.sort(
          Comparator.comparing(roster::isReportedUp)
              .thenComparing(Ledger.Entry::expires)
              .reversed());
      nodes.subList(NODES_MAX, nodes.size()).clear();
    }
    save(new Ledger(ledger.tokens().stream().filter(this::isUsable).toList(), nodes));

    Map<String, String> entries =
        nodes.stream().collect(Collectors.toMap(Ledger.Entry::id, Ledger.Entry::line));
    Map<String, String> stored = cluster.read(Cluster.NODES);
    edit(Cluster.NODES, stored, entries);

    stored = cluster.read(Cluster.TOKENS);
    var tokens = new HashMap<>(stored);
    tokens
        .values()
        .removeIf(
            value -> Ledger.Token.parse(value.split("\n", 2)[0]).filter(this::isUsable).isEmpty());
    for (Ledger.Token each : ledger.tokens()) {
      if (each.isUnlimited()) {
        tokens.computeIfAbsent(each.id(), _ -> SignedText.sign(each.line(), signer));
      }
    }
    edit(Cluster.TOKENS, stored, tokens);
  }

  /// Adds and deletes records, but leaves the values that other nodes have written.
  private void edit(String space, Map<String, String> before, Map<String, String> after) {
    if (!before.keySet().equals(after.keySet())) {
      cluster.update(
          space,
          all -> {
            all.keySet().removeIf(key -> before.containsKey(key) && !after.containsKey(key));
            after.forEach((key, value) -> all.putIfAbsent(key, value));
          });
    }
  }

  void clear() throws TlsException {
    save(new Ledger(List.of(), List.of()));
  }

  private void save(Ledger next) throws TlsException {
    Ledger valid = next.validAt(clock.instant());
    if (!valid.equals(ledger)) {
      valid.write(file);
      ledger = valid;
    }
  }
}
