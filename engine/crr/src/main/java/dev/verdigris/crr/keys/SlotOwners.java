package dev.verdigris.crr.keys;

import static dev.verdigris.hash.SplitMix64.mix;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Epoch;
import dev.verdigris.protocol.PersistedMember;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// The actors that may be generating keys and their newest epochs, from which this node derives its
/// key ranges. They are the live members, and the [#RECENT_MAX] other actors that were active last.
/// Those may be partitioned from this node, or not yet be stored as members.
final class SlotOwners {
  static final int RECENT_MAX = 1_024;

  private final ActorId self;
  private Set<ActorId> live = Set.of();

  /// Least recently active first, without the live members.
  private final LinkedHashSet<ActorId> recent = new LinkedHashSet<>();

  private final TreeMap<ActorId, Long> newestEpochs = new TreeMap<>();
  private long epochId;
  private boolean hadPeersAtStart;

  SlotOwners(ActorId self) {
    this.self = self;
  }

  void beginEpoch(long id, boolean hasPeers) {
    epochId = id;
    hadPeersAtStart = hasPeers;
  }

  boolean hadPeersAtStart() {
    return hadPeersAtStart;
  }

  /// Records that an actor is active, and returns whether it is a new owner.
  boolean addActor(ActorId actor) {
    if (actor.equals(self) || live.contains(actor)) {
      return false;
    }
    boolean isNew = !recent.contains(actor);
    recent.addLast(actor);
    if (recent.size() > RECENT_MAX) {
      newestEpochs.remove(recent.removeFirst());
    }
    return isNew;
  }

  /// Replaces the live members, and returns whether the owners have changed.
  boolean setMembers(List<PersistedMember> members) {
    SortedSet<ActorId> before = actors();
    Set<ActorId> wereLive = live;
    var nowLive = new TreeSet<ActorId>();
    var unknown = new ArrayList<ActorId>();
    for (PersistedMember member : members) {
      ActorId actor = member.update().member().actor();
      if (member.update().liveness().isActive()) {
        nowLive.add(actor);
        recent.remove(actor);
      } else if (!before.contains(actor)) {
        unknown.add(actor);
      }
    }
    live = nowLive;
    // A member that is down must not displace one that was active later.
    unknown.stream().limit(RECENT_MAX - recent.size()).forEach(recent::addFirst);
    wereLive.forEach(this::addActor);
    return !before.equals(actors());
  }

  /// Returns whether the epoch is newer than all known ones of an owner. For the local actor this
  /// reserves the slot of the previous run, which the original of a copy may still be using.
  boolean addEpoch(Epoch epoch) {
    if (epoch.id() <= newestEpochs.getOrDefault(epoch.actor(), Epoch.LEGACY_ID)) {
      return false;
    }
    newestEpochs.put(epoch.actor(), epoch.id());
    return true;
  }

  /// Returns the owners, including this actor.
  SortedSet<ActorId> actors() {
    var actors = new TreeSet<>(live);
    actors.addAll(recent);
    actors.add(self);
    return actors;
  }

  /// Returns the slot for 64-bit keys: that of the epoch or, if none is free, that of the actor.
  int slot() {
    SortedSet<ActorId> actors = actors();
    long slot =
        KeySlots.slotOfEpoch(
            epochId, actors, newestEpochs.values(), KeySlots.BITS, KeySlots.SLOT_SIZE);
    return slot >= 0 ? (int) slot : KeySlots.slotOf(self, actors);
  }

  /// Returns the blocks for 32-bit keys, if they are shared with the owners that pass a test.
  KeyBlocks blocks(Predicate<ActorId> sharesWith) {
    SortedSet<ActorId> actors = actors();
    actors.removeIf(sharesWith.negate());
    return new KeyBlocks(self, actors);
  }

  /// Returns a number that differs between nodes, and between the runs of one node.
  long seed() {
    return epochId ^ self.high() ^ mix(self.low());
  }
}
