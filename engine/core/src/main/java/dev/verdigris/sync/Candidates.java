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

/// Which peers to sync with next: of a random sample, those under suspicion last, those whose own
/// versions we lack most first, and of equals those that have waited longest for how far they are.
/// The nearest are asked most often, which is soon and cheap, and the farthest now and then, which
/// finds what a region lacks.
final class Candidates {
  /// Of a peer never measured, one beyond the farthest.
  private static final int RING_UNKNOWN = 6;

  private final RandomGenerator random;
  private final TreeMap<ActorId, Moment> triedAt = new TreeMap<>();
  private final TreeMap<ActorId, Timestamp> completedAt = new TreeMap<>();

  /// When we first chose; those never tried have waited since then.
  private @Nullable Moment begun;

  Candidates(RandomGenerator random) {
    this.random = random;
  }

  /// @param busy not to be picked
  List<Peer> pick(List<Peer> peers, Set<ActorId> busy, int count, Lag lag, Moment now) {
    forgetStrangers(peers);
    Moment first = begun == null ? now : begun;
    begun = first;
    // Twice as many as wanted: enough to choose from, and different ones each time.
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
                .thenComparingLong(peer -> -patience(peer, first, now)))
        .limit(count)
        .toList();
  }

  /// How long it has waited, in shares that get smaller with its distance. One that has not
  /// waited at all is told from others by its distance alone.
  private long patience(Peer peer, Moment first, Moment now) {
    Moment since = triedAt.getOrDefault(peer.actor(), first);
    int ring = peer.ring() == null ? RING_UNKNOWN : peer.ring();
    return (now.since(since).toNanos() + 1_000) / (1 + ring);
  }

  private void forgetStrangers(List<Peer> peers) {
    if (Math.max(triedAt.size(), completedAt.size()) > peers.size()) {
      var present = new TreeSet<ActorId>();
      peers.forEach(peer -> present.add(peer.actor()));
      triedAt.keySet().retainAll(present);
      completedAt.keySet().retainAll(present);
    }
  }

  void tried(ActorId peer, Moment now) {
    triedAt.put(peer, now);
  }

  void completed(ActorId peer, Timestamp now) {
    completedAt.put(peer, now);
  }

  /// When a sync with each peer was last completed; peers that are gone are not in it.
  SortedMap<ActorId, Timestamp> completedAt() {
    return Collections.unmodifiableSortedMap(completedAt);
  }
}
