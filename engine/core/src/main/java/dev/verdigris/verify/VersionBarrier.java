package dev.verdigris.verify;

import dev.verdigris.model.ActorId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/// Waits until every replica has merged the versions that any of them had at the start.
///
/// A [Verification] ignores the rows of versions in flight, so it shows that replicas are equal only after
/// this barrier. Later writes do not move the target, so a cluster under load passes it too.
public final class VersionBarrier {
  /// Twice the longest interval between syncs, which repair a lost broadcast.
  private static final Duration WAIT_MAX = Duration.ofSeconds(30);

  private static final Duration FIRST_PAUSE = Duration.ofMillis(50);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(2);

  /// The most replicas that are asked at once.
  private static final int CONCURRENT_MAX = 16;

  private final ReplicaAccess replicas;
  private final VerifyRequest request;
  private final Map<ActorId, PeerStatus> failures = new TreeMap<>();
  private MergedVersions target = MergedVersions.NONE;

  private VersionBarrier(ReplicaAccess replicas, TableRef table) {
    this.replicas = replicas;
    request = new VerifyRequest.Fetch(table, List.of(), false);
  }

  /// Returns the reason for each peer that cannot be called equal to the local replica.
  ///
  /// @param table any table, because the request for a replica's versions must specify one
  public static Map<ActorId, PeerStatus> await(ReplicaAccess replicas, TableRef table)
      throws InterruptedException {
    return new VersionBarrier(replicas, table).run();
  }

  private Map<ActorId, PeerStatus> run() throws InterruptedException {
    var all = new ArrayList<>(replicas.peers());
    all.add(replicas.self());
    ask(all, (_, versions) -> target = target.plus(versions));
    all.removeIf(failures::containsKey);

    Map<ActorId, Long> missing = countMissing(all);
    Duration waited = Duration.ZERO;
    while (!missing.isEmpty() && waited.compareTo(WAIT_MAX) < 0) {
      Duration pause = Collections.min(List.of(waited.plus(FIRST_PAUSE), PAUSE_MAX));
      replicas.pause(pause);
      waited = waited.plus(pause);
      missing = countMissing(List.copyOf(missing.keySet()));
    }
    missing.forEach((node, count) -> failures.put(node, behind(node, count)));

    PeerStatus local = failures.remove(replicas.self());
    if (local != null) {
      replicas.peers().forEach(peer -> failures.putIfAbsent(peer, local));
    }
    return failures;
  }

  private PeerStatus behind(ActorId node, long count) {
    return new PeerStatus(
        PeerStatus.State.BEHIND,
        (node.equals(replicas.self()) ? "this node" : "the peer")
            + " has not applied "
            + (count == 1 ? "1 transaction" : count + " transactions")
            + " that another node had "
            + WAIT_MAX.toSeconds()
            + " s earlier; run `verdigris doctor` there");
  }

  /// Omits the nodes that have reached the target, or have failed.
  private Map<ActorId, Long> countMissing(List<ActorId> nodes) throws InterruptedException {
    var missing = new TreeMap<ActorId, Long>();
    ask(nodes, (node, versions) -> missing.put(node, versions.countMissing(target)));
    missing.values().removeIf(count -> count == 0);
    return missing;
  }

  private void ask(List<ActorId> nodes, BiConsumer<ActorId, MergedVersions> onResponse)
      throws InterruptedException {
    for (int from = 0; from < nodes.size(); from += CONCURRENT_MAX) {
      List<ActorId> group = nodes.subList(from, Math.min(nodes.size(), from + CONCURRENT_MAX));
      List<VerifyResponse> responses = replicas.askAll(group, request);
      for (int i = 0; i < group.size(); i++) {
        if (responses.get(i) instanceof VerifyResponse.Rows rows) {
          onResponse.accept(group.get(i), rows.versions());
        } else {
          failures.put(group.get(i), PeerStatus.of(responses.get(i)));
        }
      }
    }
  }
}
