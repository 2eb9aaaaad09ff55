package dev.verdigris.broadcast;

import static dev.verdigris.hash.SplitMix64.mix;

import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Peer;
import dev.verdigris.protocol.RelayInstruction;
import dev.verdigris.protocol.RelayInstruction.Share;
import dev.verdigris.protocol.RelayInstruction.Slice;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Computes this node's branch of the broadcast tree for one rumor: the peers to push to, and the
/// slice of the cluster that each of them must cover.
///
/// Slices partition the cluster. A node that is responsible for a slice splits it into parts that
/// exclude its own position, and delegates each part to one member in it. Every member is thus
/// reached by exactly one path, and a node that knows more members than its parent covers those
/// too. A distant zone is entered through several sibling relays at once; the first to receive the
/// rumor forwards it to the others.
///
/// In a large cluster, a writer first hands the rumor to a few *hubs* near it, each of which covers one
/// part of every zone. Otherwise the relays at which a zone is entered would have a connection to every
/// writer. Writers with adjacent positions form a *block*, and share their hubs.
final class Tree {
  /// How many peers on each side count as [adjacent][#adjacentPeers].
  private static final int ADJACENT_PER_SIDE = 3;

  /// The number of peers among which [#readvertisePeer] chooses.
  private static final int READVERTISE_CANDIDATES = 16;

  /// Multiples of this fraction are spread evenly, and avoid the offsets of the lazy peers.
  private static final double GOLDEN_RATIO_FRACTION = 0.618_033_988_75;

  private final TreeConfig config;
  private final ClusterMap map;
  private final long self;

  /// Seeds the choice of relays. Rumors with the same salt follow the same path.
  private final long salt;

  private final boolean bulky;
  private final Set<ActorId> covered;
  private final BiConsumer<Peer, RelayInstruction> out;
  private boolean isRoot;

  /// @param self this node's position
  /// @param bulky whether the rumor is so large that redundant copies cost more than the risk of
  ///     loss
  /// @param covered the peers that need no copy
  Tree(
      TreeConfig config,
      ClusterMap map,
      long self,
      long salt,
      boolean bulky,
      Set<ActorId> covered,
      BiConsumer<Peer, RelayInstruction> out) {
    this.config = config;
    this.map = map;
    this.self = self;
    this.salt = salt;
    this.bulky = bulky;
    this.covered = covered;
    this.out = out;
  }

  /// Delivers the rumor to the whole cluster, through hubs if that saves connections. This node covers
  /// the share of a missing hub itself.
  void deliverFromRoot() {
    isRoot = true;
    if (bulky
        || map.size() <= config.hublessPeersMax()
        || map.zones().size() > config.zonesDirectMax()) {
      deliverToZones(0, map.zones().size());
      return;
    }
    // A node that has just started knows few zones, and would push to nearly all members directly.
    ClusterMap.Zone unzoned = map.find(0);
    long block =
        unzoned != null && unzoned.size() > config.hublessPeersMax()
            ? self - ClusterMap.firstPosition(ClusterMap.zoneOf(self))
            : self;
    var own = new ArrayList<Share>();
    for (int part = 0; part < config.entries(); part++) {
      var share = new Share(part, config.entries());
      Peer hub = hubFor(share, block);
      if (hub == null) {
        own.add(share);
      } else {
        out.accept(hub, share);
      }
    }
    own.forEach(this::deliverToZones);
  }

  /// Delivers the rumor to a share that its writer delegated to this node.
  void deliverToShare(Share share) {
    // A hub has seen the rumor, and would ignore an instruction to relay it.
    for (int part = 0; part < share.parts(); part++) {
      Peer hub = part == share.part() ? null : hubFor(new Share(part, share.parts()), self);
      if (hub != null) {
        covered.add(hub.actor());
      }
    }
    deliverToZones(share);
  }

  /// Returns the hub for a share in the block of a position, or null if no member is suitable.
  private @Nullable Peer hubFor(Share share, long position) {
    ClusterMap.Zone zone = map.find(ClusterMap.zoneOf(position));
    if (zone == null) {
      return null;
    }
    int blocks = Integer.highestOneBit(2 * Math.ceilDiv(zone.size(), config.blockSizeMax()) - 1);
    long width = (zone.last() - zone.first() + 1) / blocks;
    long blockFirst = position - (position - zone.first()) % width;
    Range range = Range.partOf(blockFirst, blockFirst + width - 1, share);
    Peer hub =
        choose(range.first, range.last, map.indexFrom(range.first), map.indexAfter(range.last));
    return hub == null || hub.suspected() ? null : hub;
  }

  /// Other zones also get the next share from this node, because repair between zones is slow, and
  /// the path through a hub has one more node that can fail.
  private void deliverToZones(Share share) {
    var next = new Share((share.part() + 1) % share.parts(), share.parts());
    for (ClusterMap.Zone zone : map.zones()) {
      if (zone.number() == ClusterMap.zoneOf(self)) {
        Range range = Range.partOf(zone.first(), zone.last(), share);
        deliverWithinZone(range.first, range.last);
      } else {
        enterZone(zone, share);
        enterZone(zone, next);
      }
    }
  }

  private void enterZone(ClusterMap.Zone target, Share share) {
    Range range = Range.partOf(target.first(), target.last(), share);
    if (isPushedDirectly(target) || target.size() <= share.parts()) {
      pushToEach(range.first, range.last);
    } else {
      delegate(range.first, range.last, isFar(target) ? share.parts() : 0);
    }
  }

  private record Range(long first, long last) {
    /// Returns a part of a range, with the boundaries of [Tree#split].
    static Range partOf(long first, long last, Share share) {
      long width = (last - first) / share.parts() + 1;
      long begin = first + width * share.part();
      return new Range(begin, Math.min(last, begin + width - 1));
    }
  }

  /// Delivers the rumor to a slice that a peer delegated to this node.
  void deliverToSlice(Slice slice) {
    int first = ClusterMap.zoneOf(slice.first());
    int last = ClusterMap.zoneOf(slice.last());
    if (first == last) {
      pushToSiblings(slice);
      deliverWithinZone(slice.first(), slice.last());
    } else if (map.zones().size() > config.zonesDirectMax()) {
      deliverToZones(map.indexOf(first), map.indexOf(last + 1));
    } else {
      // In a cluster with few zones, no node delegates several zones at once.
      int localZone = ClusterMap.zoneOf(self);
      deliverWithinZone(ClusterMap.firstPosition(localZone), ClusterMap.lastPosition(localZone));
    }
  }

  private void deliverToZones(int from, int to) {
    int count = to - from;
    if (count <= config.zonesDirectMax()) {
      for (ClusterMap.Zone each : map.zones().subList(from, to)) {
        if (each.number() == ClusterMap.zoneOf(self)) {
          deliverWithinZone(each.first(), each.last());
        } else {
          enterZone(each);
        }
      }
      return;
    }
    int parts = config.zonesDirectMax();
    for (int part = 0; part < parts; part++) {
      int begin = from + (int) ((long) count * part / parts);
      int end = from + (int) ((long) count * (part + 1) / parts);
      delegateZones(map.zones().get(begin).first(), map.zones().get(end - 1).last());
    }
  }

  /// Delegates a range of several zones to one member. If the range contains this node, it covers
  /// its own zone and delegates the ranges on either side.
  private void delegateZones(long first, long last) {
    int localZone = ClusterMap.zoneOf(self);
    if (self < first || self > last) {
      delegate(first, last, 0);
      return;
    }
    if (first < ClusterMap.firstPosition(localZone)) {
      delegate(first, ClusterMap.firstPosition(localZone) - 1, 0);
    }
    if (last > ClusterMap.lastPosition(localZone)) {
      delegate(ClusterMap.lastPosition(localZone) + 1, last, 0);
    }
    deliverWithinZone(ClusterMap.firstPosition(localZone), ClusterMap.lastPosition(localZone));
  }

  private void enterZone(ClusterMap.Zone target) {
    int entries = bulky ? config.entriesBulky() : config.entries();
    for (int part = 0; part < entries; part++) {
      enterZone(target, new Share(part, entries));
    }
  }

  /// A relay may already know the zones of members that have none here, and would then find no
  /// members in its slice.
  private boolean isPushedDirectly(ClusterMap.Zone zone) {
    return zone.number() == 0 && !bulky && zone.size() <= config.unzonedDirectMax();
  }

  private boolean isFar(ClusterMap.Zone zone) {
    return !bulky
        && zone.number() != 0
        && zone.rttMin() != null
        && zone.rttMin().compareTo(config.farRttMin()) >= 0;
  }

  private void pushToSiblings(Slice slice) {
    int zone = ClusterMap.zoneOf(slice.first());
    if (slice.siblings() > 0) {
      split(
          ClusterMap.firstPosition(zone),
          ClusterMap.lastPosition(zone),
          slice.siblings(),
          (first, last) -> {
            if (!slice.contains(first)) {
              delegate(first, last, 0);
            }
          });
    }
  }

  private void deliverWithinZone(long first, long last) {
    int count = map.indexAfter(last) - map.indexFrom(first);
    if (count <= config.fanoutMax()) {
      pushToEach(first, last);
      return;
    }
    split(
        first,
        last,
        config.fanout(count),
        (partFirst, partLast) -> {
          // Every node skips the writer, but a relay must exclude its own position.
          if (isRoot || self < partFirst || self > partLast) {
            delegate(partFirst, partLast, 0);
            return;
          }
          if (partFirst < self) {
            delegate(partFirst, self - 1, 0);
          }
          if (partLast > self) {
            delegate(self + 1, partLast, 0);
          }
        });
  }

  private interface RangeConsumer {
    void accept(long first, long last);
  }

  /// Splits a range into parts of equal width, so that every node computes the same boundaries.
  private static void split(long first, long last, int parts, RangeConsumer part) {
    long width = (last - first) / parts + 1;
    for (long begin = first; begin <= last; begin += width) {
      part.accept(begin, Math.min(last, begin + width - 1));
    }
  }

  private void pushToEach(long first, long last) {
    for (int i = map.indexFrom(first); i < map.indexAfter(last); i++) {
      if (needsCopy(i)) {
        out.accept(map.peer(i), RelayInstruction.NONE);
      }
    }
  }

  /// Delegates a range to one of the members in it.
  private void delegate(long first, long last, int siblings) {
    int from = map.indexFrom(first);
    int to = map.indexAfter(last);
    Peer chosen = choose(first, last, from, to);
    if (chosen != null) {
      boolean onlyMember = to - from == 1 && siblings == 0;
      out.accept(chosen, onlyMember ? RelayInstruction.NONE : new Slice(first, last, siblings));
    }
  }

  /// Chooses the first member at or after a position derived from the salt, as in consistent
  /// hashing, so nodes with different member lists usually choose the same one. Prefers members
  /// that are not suspected.
  private @Nullable Peer choose(long first, long last, int from, int to) {
    int count = to - from;
    if (count == 0) {
      return null;
    }
    long position = first + Long.remainderUnsigned(mix(salt ^ first), last - first + 1);
    int start = map.indexFrom(position) - from;
    Peer suspected = null;
    for (int i = 0; i < count; i++) {
      int index = from + (start + i) % count;
      if (needsCopy(index)) {
        Peer peer = map.peer(index);
        if (!peer.suspected()) {
          return peer;
        }
        suspected = suspected == null ? peer : suspected;
      }
    }
    return suspected;
  }

  private boolean needsCopy(int index) {
    return map.position(index) != self && !covered.contains(map.peer(index).actor());
  }

  /// Returns the peers to which this node advertises rumor IDs (Plumtree's lazy peers). They are a
  /// stable set in the local zone at evenly spaced offsets, so every node receives advertisements
  /// from the same number of peers.
  static List<Peer> lazyPeers(ClusterMap map, long self, int count) {
    ClusterMap.Zone localZone = map.find(ClusterMap.zoneOf(self));
    if (localZone == null) {
      return List.of();
    }
    var chosen = new ArrayList<Peer>(count);
    for (int i = 0; i < count; i++) {
      int next = map.indexAfter(self) - localZone.from() + localZone.size() * i / count;
      Peer peer = firstUnsuspected(map, localZone, next, self, chosen);
      if (peer != null) {
        chosen.add(peer);
      }
    }
    return chosen;
  }

  /// Returns the peers next to this node's position in its zone. If the tree failed to deliver a
  /// rumor here, they have probably missed it too.
  static List<Peer> adjacentPeers(ClusterMap map, long self) {
    ClusterMap.Zone localZone = map.find(ClusterMap.zoneOf(self));
    if (localZone == null
        || localZone.number() == 0) { // Members without a zone may be at any distance.
      return List.of();
    }
    int from = Math.max(localZone.from(), map.indexFrom(self) - ADJACENT_PER_SIDE);
    int to =
        Math.min(localZone.from() + localZone.size(), map.indexAfter(self) + ADJACENT_PER_SIDE);
    return IntStream.range(from, to)
        .filter(index -> map.position(index) != self)
        .mapToObj(map::peer)
        .toList();
  }

  /// Returns a random peer in the local zone, or in the whole cluster if the zone has no peers. In a
  /// large zone, it is one of a few at fixed offsets, so that their connections are reused.
  static @Nullable Peer readvertisePeer(ClusterMap map, long self, RandomGenerator random) {
    ClusterMap.Zone localZone = map.find(ClusterMap.zoneOf(self));
    int from = localZone == null ? 0 : localZone.from();
    int count = localZone == null ? map.size() : localZone.size();
    if (count == 0) {
      return null;
    }
    int index = from + random.nextInt(Math.min(count, READVERTISE_CANDIDATES));
    if (count > READVERTISE_CANDIDATES) {
      double fraction = (index - from + 1) * GOLDEN_RATIO_FRACTION % 1;
      index = from + (map.indexAfter(self) - from + (int) (fraction * count)) % count;
    }
    Peer peer = map.peer(index);
    return map.position(index) == self || peer.suspected() ? null : peer;
  }

  /// Returns a peer in another zone to which this node advertises rumors that came from other
  /// zones. A zone that a rumor did not reach then learns its ID from several others.
  static @Nullable Peer remoteLazyPeer(ClusterMap map, long self, int zoneCount) {
    int count = map.zones().size();
    int localZone = ClusterMap.zoneOf(self);
    int zoneOffset = (int) ((self - ClusterMap.firstPosition(localZone)) * zoneCount >>> 32);
    int at = map.indexOf(localZone);
    boolean listed = at < count && map.zones().get(at).number() == localZone;
    int others = listed ? count - 1 : count;
    if (others == 0) {
      return null;
    }
    int step = zoneOffset % others + (listed ? 1 : 0);
    ClusterMap.Zone remoteZone = map.zones().get((at + step) % count);
    int start = (int) Long.remainderUnsigned(mix(self), remoteZone.size());
    return firstUnsuspected(map, remoteZone, start, self, List.of());
  }

  /// Replaces [#remoteLazyPeer] in a cluster in which a request to any other peer would first have to
  /// open a connection. Members of small zones are preferred, so that every zone has about as many
  /// advertisers as any other.
  static @Nullable Peer remoteLazyNeighbor(ClusterMap map, long self, List<Peer> neighbors) {
    Peer chosen = null;
    long lowestRank = Long.MAX_VALUE;
    for (Peer neighbor : neighbors) {
      ClusterMap.Zone zone = map.find(neighbor.zone());
      if (zone == null || zone.number() == ClusterMap.zoneOf(self) || neighbor.suspected()) {
        continue;
      }
      long rank = (mix(self, ClusterMap.positionOf(neighbor)) >>> Integer.SIZE) * zone.size();
      if (rank < lowestRank) {
        chosen = neighbor;
        lowestRank = rank;
      }
    }
    return chosen;
  }

  private static @Nullable Peer firstUnsuspected(
      ClusterMap map, ClusterMap.Zone zone, int start, long self, List<Peer> excluded) {
    for (int i = 0; i < zone.size(); i++) {
      int index = zone.from() + Math.floorMod(start + i, zone.size());
      Peer peer = map.peer(index);
      if (map.position(index) != self && !peer.suspected() && !excluded.contains(peer)) {
        return peer;
      }
    }
    return null;
  }
}
