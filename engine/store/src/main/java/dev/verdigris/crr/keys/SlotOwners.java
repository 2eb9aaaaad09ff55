package dev.verdigris.crr.keys;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Epoch;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The known actors and their newest epochs, from which [KeySlots] derives this node's slots.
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
    long slot = epochSlot(KeySlots.BITS, KeySlots.SLOT_SIZE);
    return slot >= 0 ? (int) slot : KeySlots.slotOf(self, actors);
  }

  /// Returns a negative number if no slot is free.
  long epochSlot(int bits, int slotSize) {
    return KeySlots.slotOfEpoch(epochId, actors, newestEpochs.values(), bits, slotSize);
  }

  /// Returns a negative number if no slot is free.
  long actorSlot(int bits, int slotSize) {
    return KeySlots.slotOf(self, actors, bits, slotSize);
  }

  /// Returns one of this run's further slots, which avoid those of the known actors and epochs.
  ///
  /// @return a negative number if that slot is not free
  long spareSlot(int number, int bits, int slotSize) {
    return KeySlots.slotOfEpoch(epochId + number, actors, newestEpochs.values(), bits, slotSize);
  }
}
