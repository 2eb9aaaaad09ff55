package dev.verdigris.pki;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Matches certified nodes with running members, at one moment. Immutable.
final class Roster {
  private static final int BOOTSTRAP_PEERS = 5;

  private final List<Ledger.Entry> nodes;
  private final List<Cluster.Member> running;
  private final Map<String, Ledger.Entry> byActor = new HashMap<>();
  private final Set<String> runningActors;
  private final Set<Endpoint> unreported;
  private final Set<Endpoint> revokedMembers;
  private final Set<String> retired;

  /// @param running see [Cluster#running]
  Roster(List<Ledger.Entry> nodes, List<Cluster.Member> running, RevocationStore revocations) {
    this.nodes = nodes.stream().filter(each -> !revocations.isRevoked(each.id())).toList();
    this.running = running;
    this.retired = new HashSet<>();
    nodes.forEach(each -> retired.add(each.endpoint().toString()));
    this.nodes.forEach(each -> retired.remove(each.endpoint().toString()));
    // A host that has joined again has two entries with the same actor.
    this.nodes.forEach(each ->
        byActor.merge(
            each.actor(),
            each,
            (one, other) -> one.expires().isAfter(other.expires()) ? one : other));
    this.runningActors = running.stream().map(Cluster.Member::actor).collect(Collectors.toSet());
    this.unreported =
        running.stream()
            .filter(each -> !byActor.containsKey(each.actor()))
            .map(Cluster.Member::address)
            .collect(Collectors.toSet());
    Set<String> reportedActors =
        nodes.stream().map(Ledger.Entry::actor).collect(Collectors.toSet());
    this.revokedMembers =
        running.stream()
            .filter(
                each -> reportedActors.contains(each.actor()) && !byActor.containsKey(each.actor()))
            .map(Cluster.Member::address)
            .collect(Collectors.toSet());
  }

  /// Returns those of [#unreported] that are revoked, but have not been declared down.
  Set<Endpoint> revokedMembers() {
    return revokedMembers;
  }

  /// Returns the nodes that are not revoked.
  List<Ledger.Entry> nodes() {
    return nodes;
  }

  /// Returns those of [#nodes] that have this name, ignoring case.
  List<Ledger.Entry> named(String name) {
    return nodes.stream().filter(each -> each.subject().name().equalsIgnoreCase(name)).toList();
  }

  /// Returns the addresses of the running members that have not reported their certificates, because
  /// they have just started or cannot write.
  Set<Endpoint> unreported() {
    return unreported;
  }

  /// Returns the addresses that only revoked nodes have had, as `join` writes bootstrap peers.
  Set<String> retiredAddresses() {
    return retired;
  }

  /// Returns the addresses of a few other nodes that have run, signers first, in a stable order.
  List<String> substitutePeers(String ownId) {
    return nodes.stream()
        .filter(each -> !each.actor().isEmpty() && !each.id().equals(ownId))
        .sorted(
            Comparator.comparing((Ledger.Entry each) -> each.signer() == null)
                .thenComparing(Ledger.Entry::id))
        .map(each -> each.endpoint().toString())
        .limit(BOOTSTRAP_PEERS)
        .toList();
  }

  /// Returns whether a node is running. May block for a DNS query.
  boolean isUp(Ledger.Entry node) {
    return isReportedUp(node)
        || (!unreported.isEmpty()
            && node.endpoint().resolve().stream().anyMatch(unreported::contains));
  }

  boolean isReportedUp(Ledger.Entry node) {
    return runningActors.contains(node.actor());
  }

  /// Returns whether every running member has reported certificates under the root with this pin.
  boolean haveAllSwitchedTo(String root) {
    return nodes.stream()
        .filter(each -> each.root().equals(root))
        .map(Ledger.Entry::actor)
        .collect(Collectors.toSet())
        .containsAll(runningActors);
  }

  /// Returns the signers in random order, except that those that are up come first, and among them
  /// those whose intermediate is under the root with this pin.
  List<Ledger.Entry> signers(String root) {
    var signers = new ArrayList<>(nodes.stream().filter(each -> each.signer() != null).toList());
    Collections.shuffle(signers);
    signers.sort(
        Comparator.comparing((Ledger.Entry each) -> !isReportedUp(each))
            .thenComparing(each -> !each.root().equals(root)));
    return signers;
  }

  /// Returns the addresses of the running signers other than `ownId`, in the order of [#signers].
  List<Endpoint> runningSigners(String root, String ownId) {
    return signers(root).stream()
        .filter(each -> isReportedUp(each) && !each.id().equals(ownId))
        .map(each -> Objects.requireNonNull(each.signer()))
        .toList();
  }

  /// Returns this node and a few random running members, by their DNS names if they have any.
  List<Endpoint> bootstrapPeers(Endpoint except) {
    var members = new ArrayList<>(running);
    Collections.shuffle(members.subList(1, members.size()));
    return members.stream()
        .map(each ->
            Optional.ofNullable(byActor.get(each.actor()))
                .map(Ledger.Entry::endpoint)
                .orElse(each.address()))
        .filter(each -> !each.equals(except))
        .distinct()
        .limit(BOOTSTRAP_PEERS)
        .toList();
  }
}
