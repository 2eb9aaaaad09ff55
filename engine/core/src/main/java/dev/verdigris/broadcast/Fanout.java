package dev.verdigris.broadcast;

import dev.verdigris.protocol.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/// Chooses the targets of a changeset in gossip mode.
///
/// A third of the targets are the nearest peers, so that a changeset spreads within its region
/// first. The rest are random; otherwise nearby peers would send only to each other.
final class Fanout {
  private static final Comparator<Peer> NEAREST_FIRST =
      Comparator.comparing(Peer::rttMin, Comparator.nullsLast(Comparator.<Duration>naturalOrder()));

  private final GossipConfig config;
  private final RandomGenerator random;

  Fanout(GossipConfig config, RandomGenerator random) {
    this.config = config;
    this.random = random;
  }

  /// Returns the number of targets per send.
  int size(int peerCount) {
    return peerCount <= config.directPeersMax()
        ? peerCount
        : Math.max(
            config.directPeersMax() / 2,
            (int) Math.ceil(Math.log(peerCount)) + config.fanoutExtra());
  }

  /// @param peers the targets, nearest first
  /// @param reachesAll whether every eligible peer is a target
  record Targets(List<Peer> peers, boolean reachesAll) {}

  /// Picks targets among the eligible peers.
  Targets pick(List<Peer> peers, Predicate<Peer> isEligible) {
    var candidates = new ArrayList<Peer>(peers.size());
    for (Peer peer : peers) {
      if (isEligible.test(peer)) {
        candidates.add(peer);
      }
    }
    int size = size(peers.size());
    if (candidates.size() <= size) {
      candidates.sort(NEAREST_FIRST);
      return new Targets(candidates, true);
    }
    // Shuffling before the stable sort breaks ties between equally near peers randomly.
    Collections.shuffle(candidates, Random.from(random));
    int near = size / 3;
    var byDistance = new ArrayList<>(candidates);
    byDistance.removeIf(peer -> peer.rttMin() == null);
    byDistance.sort(NEAREST_FIRST);
    var selected = new ArrayList<>(byDistance.subList(0, Math.min(near, byDistance.size())));
    for (Peer peer : candidates) {
      if (selected.size() == size) {
        break;
      }
      if (!selected.contains(peer)) {
        selected.add(peer);
      }
    }
    selected.sort(NEAREST_FIRST);
    return new Targets(selected, false);
  }
}
