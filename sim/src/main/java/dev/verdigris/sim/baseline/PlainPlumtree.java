package dev.verdigris.sim.baseline;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/// Models Corrosion's Plumtree broadcast. Eager peers are chosen by distance and pruned after
/// several duplicates. Lazy peers receive periodic digests and graft the sender if an advertised
/// message does not arrive.
public final class PlainPlumtree implements BaselineProtocol {
  private static final int PRUNE_THRESHOLD = 5;
  private static final double NEAR_SHARE = 0.5;
  private static final double MIDDLE_SHARE = 0.3;
  private static final double NEAR_RTT_MILLIS = 15;
  private static final double MIDDLE_RTT_MILLIS = 100;
  private static final int EAGER_MIN = 3;
  private static final double EAGER_PER_LOG10 = 3;
  private static final Duration PRUNE_PAUSE = Duration.ofSeconds(1);
  private static final Duration GRAFT_PRUNE_HOLDOFF = Duration.ofMinutes(3);
  private static final Duration DIGEST_TICK = Duration.ofMillis(150);
  private static final Duration MISSING_TIMEOUT = Duration.ofMillis(150);
  private static final Duration MISSING_RETRY = Duration.ofMillis(75);
  private static final int ID_BYTES = 44;

  private final BaselineHarness harness;
  private final int eagerMax;
  private final Peer[] peers;

  /// Duplicate counts by transaction and node.
  private final Map<Integer, byte[]> duplicates = new HashMap<>();

  private final Map<Integer, Integer> origins = new HashMap<>();

  private final class Peer {
    final int node;
    final List<Integer> eager = new ArrayList<>();
    final List<Integer> lazy = new ArrayList<>();
    final Set<Integer> locked = new HashSet<>();
    final Map<Integer, Long> noPruneUntilNanos = new HashMap<>();
    final Set<Integer> missing = new HashSet<>();
    List<Integer> digests = new ArrayList<>();
    long nextPruneNanos;

    Peer(int node) {
      this.node = node;
    }

    void toLazy(int other) {
      eager.remove(Integer.valueOf(other));
      if (lazy.contains(other)) {
        return;
      }
      if (lazy.size() < 2 * eagerMax) {
        lazy.add(other);
      } else {
        lazy.set(harness.random().nextInt(lazy.size()), other);
      }
    }

    void toEager(int other) {
      lazy.remove(Integer.valueOf(other));
      if (!eager.contains(other)) {
        eager.add(other);
      }
    }
  }

  public PlainPlumtree(BaselineHarness harness) {
    this.harness = harness;
    int others = harness.nodes() - 1;
    eagerMax =
        Math.max(EAGER_MIN, (int) Math.round(EAGER_PER_LOG10 * StrictMath.log10(others + 1.0)));
    peers = new Peer[harness.nodes()];
    Arrays.setAll(peers, Peer::new);
    lockRing();
    for (Peer peer : peers) {
      choose(peer);
      long phase = harness.random().nextLong(DIGEST_TICK.toNanos());
      harness.schedule().after(Duration.ofNanos(phase), () -> tick(peer));
    }
  }

  /// Makes each node's neighbors on the ring of random IDs permanently eager.
  private void lockRing() {
    var ring = new ArrayList<>(List.of(peers));
    Collections.shuffle(ring, Random.from(harness.random()));
    for (int i = 0; i < ring.size(); i++) {
      int next = ring.get((i + 1) % ring.size()).node;
      ring.get(i).locked.add(next);
      peers[next].locked.add(ring.get(i).node);
    }
  }

  private void choose(Peer peer) {
    List<List<Integer>> buckets = buckets(peer);
    peer.eager.addAll(peer.locked);
    fill(peer, buckets, eagerMax, peer.eager);
    fill(peer, buckets, eagerMax * 3 / 2, peer.lazy);
  }

  /// Groups the other nodes into near, middle and far buckets, each in random order.
  private List<List<Integer>> buckets(Peer peer) {
    List<List<Integer>> buckets = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    for (Peer other : peers) {
      if (other != peer) {
        buckets.get(bucket(peer.node, other.node)).add(other.node);
      }
    }
    buckets.forEach(bucket -> Collections.shuffle(bucket, Random.from(harness.random())));
    return buckets;
  }

  private int bucket(int from, int to) {
    double rtt = harness.rttMillis(from, to);
    return rtt < NEAR_RTT_MILLIS ? 0 : rtt < MIDDLE_RTT_MILLIS ? 1 : 2;
  }

  private void fill(Peer peer, List<List<Integer>> buckets, int size, List<Integer> into) {
    int near = (int) Math.ceil(size * NEAR_SHARE);
    int middle = (int) Math.ceil(size * MIDDLE_SHARE);
    int[] wanted = {near, middle, Math.max(0, size - near - middle)};
    for (int other : into) {
      wanted[bucket(peer.node, other)]--;
    }
    for (int bucket = 0; bucket < wanted.length; bucket++) {
      for (int i = 0; i < wanted[bucket]; i++) {
        take(peer, buckets.get(bucket), into);
      }
    }
    while (into.size() < size
        && (take(peer, buckets.get(0), into) || take(peer, buckets.get(1), into))) {}
  }

  private static boolean take(Peer peer, List<Integer> bucket, List<Integer> into) {
    while (!bucket.isEmpty()) {
      int other = bucket.removeLast();
      if (!peer.eager.contains(other)) {
        return into.add(other);
      }
    }
    return false;
  }

  @Override
  public void crash(int node) {
    harness.crashed().set(node);
  }

  @Override
  public void originate(int node, int message) {
    harness.originate(node, message);
    origins.put(message, node);
    duplicates.put(message, new byte[harness.nodes()]);
    Peer peer = peers[node];
    for (int other : List.copyOf(peer.eager)) {
      gossip(node, other, message);
    }
    peer.digests.add(message);
  }

  private void gossip(int from, int to, int message) {
    harness.sendPayload(from, to, message, () -> onGossip(peers[to], from, message));
  }

  private void onGossip(Peer peer, int sender, int message) {
    if (origins.getOrDefault(message, -1) == peer.node) {
      return;
    }
    if (!harness.arrived(peer.node, message)) {
      duplicate(peer, sender, message);
      return;
    }
    for (int other : List.copyOf(peer.eager)) {
      if (other != sender && other != origins.getOrDefault(message, -1)) {
        gossip(peer.node, other, message);
      }
    }
    if (!peer.eager.contains(sender)) {
      peer.toLazy(sender);
    }
    peer.missing.remove(message);
    peer.digests.add(message);
  }

  private void duplicate(Peer peer, int sender, int message) {
    byte[] counts = duplicates.get(message);
    long now = harness.schedule().elapsedNanos();
    if (counts == null
        || ++counts[peer.node] <= PRUNE_THRESHOLD
        || peer.locked.contains(sender)
        || now < peer.nextPruneNanos
        || now < peer.noPruneUntilNanos.getOrDefault(sender, 0L)) {
      return;
    }
    peer.nextPruneNanos = now + PRUNE_PAUSE.toNanos();
    peer.toLazy(sender);
    harness.sendControl(
        peer.node,
        sender,
        ID_BYTES,
        () -> {
          if (!peers[sender].locked.contains(peer.node)) {
            peers[sender].toLazy(peer.node);
          }
        });
  }

  private void tick(Peer peer) {
    if (harness.crashed().get(peer.node)) {
      return;
    }
    List<Integer> advertised = peer.digests;
    peer.digests = new ArrayList<>();
    if (!advertised.isEmpty()) {
      for (int other : peer.lazy) {
        harness.sendControl(
            peer.node,
            other,
            ID_BYTES * advertised.size(),
            () -> onDigest(peers[other], peer.node, advertised));
      }
    }
    harness.schedule().after(DIGEST_TICK, () -> tick(peer));
  }

  private void onDigest(Peer peer, int sender, List<Integer> messages) {
    var missing = new ArrayList<Integer>();
    for (int message : messages) {
      if (!harness.hasSeen(peer.node, message) && peer.missing.add(message)) {
        missing.add(message);
      }
    }
    if (missing.isEmpty()) {
      return;
    }
    var senders = new ArrayList<>(List.of(sender));
    List<Integer> others = peer.eager.stream().filter(other -> other != sender).toList();
    if (!others.isEmpty()) {
      senders.add(others.get(harness.random().nextInt(others.size())));
    }
    harness.schedule().after(MISSING_TIMEOUT, () -> graft(peer, senders, missing));
  }

  private void graft(Peer peer, List<Integer> senders, List<Integer> messages) {
    List<Integer> stillMissing =
        messages.stream().filter(message -> !harness.hasSeen(peer.node, message)).toList();
    if (stillMissing.isEmpty()) {
      return;
    }
    int from = senders.getFirst();
    peer.noPruneUntilNanos.put(
        from, harness.schedule().elapsedNanos() + GRAFT_PRUNE_HOLDOFF.toNanos());
    harness.sendControl(
        peer.node,
        from,
        ID_BYTES * stillMissing.size(),
        () -> {
          peers[from].toEager(peer.node);
          for (int message : stillMissing) {
            if (harness.hasSeen(from, message)) {
              gossip(from, peer.node, message);
            }
          }
        });
    if (senders.size() > 1) {
      harness
          .schedule()
          .after(
              MISSING_RETRY, () -> graft(peer, senders.subList(1, senders.size()), stillMissing));
    } else {
      stillMissing.forEach(peer.missing::remove);
    }
  }
}
