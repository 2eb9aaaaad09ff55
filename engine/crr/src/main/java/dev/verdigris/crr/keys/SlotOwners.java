package dev.verdigris.crr.keys;

import static dev.verdigris.hash.SplitMix64.mix;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Epoch;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The known actors and their newest epochs, from which this node derives its key ranges.
final class SlotOwners {
  private final ActorId self;
  private final SortedSet<ActorId> actors = new TreeSet<>();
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

  /// Returns whether the actor is new.
  boolean addActor(ActorId actor) {
    return actors.add(actor);
  }

  /// Returns whether the epoch is newer than all known ones of its actor. For the local actor this
  /// reserves the slot of the previous run, which the original of a copy may still be using.
  boolean addEpoch(Epoch epoch) {
    if (epoch.id() <= newestEpochs.getOrDefault(epoch.actor(), Epoch.LEGACY_ID)) {
      return false;
    }
    newestEpochs.put(epoch.actor(), epoch.id());
    return true;
  }

  /// Returns the slot for 64-bit keys: that of the epoch or, if none is free, that of the actor.
  int slot() {
    long slot =
        KeySlots.slotOfEpoch(
            epochId, actors, newestEpochs.values(), KeySlots.BITS, KeySlots.SLOT_SIZE);
    return slot >= 0 ? (int) slot : KeySlots.slotOf(self, actors);
  }

  /// Returns the blocks for 32-bit keys.
  KeyBlocks blocks() {
    return new KeyBlocks(self, actors);
  }

  /// Returns a number that differs between nodes, and between the runs of one node.
  long seed() {
    return epochId ^ self.high() ^ mix(self.low());
  }
}
