package dev.verdigris.node.verify;

import dev.verdigris.crdt.Stamp;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.PackedKey;
import dev.verdigris.protocol.Identity;
import dev.verdigris.swim.MemberView;
import dev.verdigris.verify.CellState;
import dev.verdigris.verify.Difference;
import dev.verdigris.verify.RowState;
import dev.verdigris.verify.TableRef;
import dev.verdigris.verify.Verification;
import dev.verdigris.verify.VerifyOptions;
import dev.verdigris.verify.VerifyRequest;
import dev.verdigris.verify.VerifyResponse;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Judges again the rows that are listed as [Divergence] or that a peer has pointed out, so that a
/// problem ends soon after its cause. Confined to one thread.
final class Rechecker {
  private final LocalReplica local;
  private final ClusterView cluster;
  private final NetworkReplicas replicas;
  private final VerifyOptions options;
  private final FindingRecorder findings;

  Rechecker(
      LocalReplica local, ClusterView cluster, NetworkReplicas replicas, VerifyOptions options) {
    this.local = local;
    this.cluster = cluster;
    this.replicas = replicas;
    this.options = options;
    findings = new FindingRecorder(local);
  }

  /// @param hints the rows that peers have pointed out
  /// @param remembered the members that were known before the node restarted
  void run(Map<TableRef, Set<PackedKey>> hints, List<Identity> remembered)
      throws InterruptedException {
    var keysByPeer = new TreeMap<ActorId, Map<TableRef, Set<PackedKey>>>();
    List<ActorId> active = replicas.peers();
    for (Difference listed : local.divergence().list()) {
      boolean isObsolete =
          !active.contains(listed.peer())
              && (isGone(listed.peer(), remembered) || isOverwritten(listed));
      if (isObsolete) {
        local.divergence().remove(listed.table(), listed.key());
      }
      if (!active.isEmpty()) {
        keysByPeer
            .computeIfAbsent(
                active.contains(listed.peer()) ? listed.peer() : active.getFirst(),
                _ -> new TreeMap<>())
            .computeIfAbsent(listed.table(), _ -> new TreeSet<>())
            .add(listed.key());
      }
    }
    for (Map.Entry<ActorId, Map<TableRef, Set<PackedKey>>> entry : keysByPeer.entrySet()) {
      recheck(entry.getKey(), entry.getValue());
    }
    hints.forEach(
        (table, keys) -> keys.removeIf(key -> local.divergence().find(table, key) != null));
    if (!active.isEmpty()) {
      recheck(active.getFirst(), hints);
    }
  }

  private void recheck(ActorId peer, Map<TableRef, Set<PackedKey>> rows)
      throws InterruptedException {
    var verification = new Verification(replicas, List.of(peer), options, findings);
    for (Map.Entry<TableRef, Set<PackedKey>> entry : rows.entrySet()) {
      verification.recheck(entry.getKey(), List.copyOf(entry.getValue()));
    }
  }

  /// Returns whether a peer has been removed or rebuilt, so that its copy no longer counts.
  private boolean isGone(ActorId peer, List<Identity> remembered) {
    return Stream.concat(cluster.members().stream().map(MemberView::identity), remembered.stream())
        .noneMatch(member -> member.actor().equals(peer) && !cluster.isReplaced(member));
  }

  /// Returns whether later writes have replaced everything that was in doubt.
  private boolean isOverwritten(Difference listed) throws InterruptedException {
    var request = new VerifyRequest.Fetch(listed.table(), List.of(listed.key()), false);
    if (!(replicas.ask(replicas.self(), request) instanceof VerifyResponse.Rows fetched)) {
      return false;
    }
    RowState row = fetched.rows().getFirst();
    List<Stamp> inDoubt =
        listed.columns().isEmpty()
            ? List.copyOf(row.stamps())
            : listed.columns().stream()
                .map(column -> row.cells().get(column))
                .filter(Objects::nonNull)
                .map(CellState::stamp)
                .toList();
    return !row.isDamaged()
        && !listed.stamps().containsAll(row.stamps())
        && Collections.disjoint(inDoubt, listed.stamps());
  }
}
