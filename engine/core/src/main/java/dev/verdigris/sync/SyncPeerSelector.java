package dev.verdigris.sync;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Peer;
import dev.verdigris.time.Moment;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Chooses the peers for the next sync round from a random sample. Suspected peers come last.
/// Otherwise, peers from which this node is missing the most versions come first, followed by those
/// with the longest wait weighted by distance. Near peers, which are fast and cheap, are thus
/// chosen most often; distant peers are chosen occasionally, which finds data that a whole region
/// is missing.
final class SyncPeerSelector {
  /// The ring assumed for a peer that was never measured: one beyond the farthest.
  private static final int RING_UNKNOWN = 6;

  private final RandomGenerator random;
  private final TreeMap<ActorId, Moment> triedAt = new TreeMap<>();
  private final TreeMap<ActorId, Timestamp> completedAt = new TreeMap<>();

  /// The time of the first selection, from which peers that were never tried count as waiting.
  private @Nullable Moment firstPickAt;

  SyncPeerSelector(RandomGenerator random) {
    this.random = random;
  }

  /// @param busy peers to exclude because a session with them is open
  List<Peer> pick(List<Peer> peers, Set<ActorId> busy, int count, LagTracker lag, Moment now) {
    removeDepartedPeers(peers);
    Moment first = firstPickAt == null ? now : firstPickAt;
    firstPickAt = first;
    // Sampling twice the number needed leaves a choice and varies the peers between rounds.
    int sampled = Math.min(peers.size(), 2 * count + busy.size());
    return random
        .ints(0, peers.size())
        .distinct()
        .limit(sampled)
        .mapToObj(peers::get)
        .filter(peer -> !busy.contains(peer.actor()))
        .sorted(
            Comparator.comparing(Peer::suspected)
                .thenComparingLong(peer -> -lag.missing(peer.actor()))
                .thenComparingLong(peer -> -weightedWait(peer, first, now)))
        .limit(count)
        .toList();
  }

  /// Returns the time since the last attempt, divided by a factor that grows with distance. Peers
  /// that have not waited at all are ranked by distance alone.
  private long weightedWait(Peer peer, Moment first, Moment now) {
    Moment since = triedAt.getOrDefault(peer.actor(), first);
    int ring = peer.ring() == null ? RING_UNKNOWN : peer.ring();
    return (now.since(since).toNanos() + 1_000) / (1 + ring);
  }

  private void removeDepartedPeers(List<Peer> peers) {
    if (Math.max(triedAt.size(), completedAt.size()) > peers.size()) {
      var present = new TreeSet<ActorId>();
      peers.forEach(peer -> present.add(peer.actor()));
      triedAt.keySet().retainAll(present);
      completedAt.keySet().retainAll(present);
    }
  }

  void recordAttempt(ActorId peer, Moment now) {
    triedAt.put(peer, now);
  }

  void recordCompletion(ActorId peer, Timestamp now) {
    completedAt.put(peer, now);
  }

  /// Returns when a sync with each current peer last completed.
  SortedMap<ActorId, Timestamp> completedAt() {
    return Collections.unmodifiableSortedMap(completedAt);
  }
}
