package dev.verdigris.crr.keys;

import static dev.verdigris.hash.SplitMix64.mix;

import dev.verdigris.model.ActorId;
import java.util.Collection;
import java.util.NavigableSet;
import java.util.SortedSet;
import java.util.TreeSet;

/// Assigns each actor a slot: the [#SLOT_SIZE] numbers that it may use within a second, disjoint
/// from the slots of all actors that it knows.
///
/// Slots depend only on actor IDs. In ID order, each actor takes the first free position from its
/// own pseudorandom sequence. Actors that know each other therefore agree on the slots without
/// coordination. Copies of one database share their actor's slot, so a node prefers the
/// [slot of its epoch][#slotOfEpoch].
final class KeySlots {
  /// The number of low key bits that distinguish keys within one second.
  static final int BITS = 22;

  /// The number of keys available to an actor per second.
  static final int SLOT_SIZE = 256;

  /// With 8,000 actors, which fill half of the space, one try in five finds a free slot.
  private static final int TRIES_MAX = 64;

  private KeySlots() {}

  /// Returns the first number of an actor's slot.
  ///
  /// @param known the known actors, which may or may not include this one
  static int slotOf(ActorId actor, SortedSet<ActorId> known) {
    return (int) slotStart(slotOf(actor, known, BITS, SLOT_SIZE));
  }

  /// Returns the first number of an actor's slot in a space of `bits` bits.
  ///
  /// @return a negative number if no slot is free: the complement of a slot that overlaps others
  static long slotOf(ActorId actor, SortedSet<ActorId> known, int bits, int slotSize) {
    var taken = new TreeSet<Long>();
    for (ActorId earlier : known.headSet(actor)) {
      taken.add(slotStart(findFreeSlot(earlier, taken, bits, slotSize)));
    }
    return findFreeSlot(actor, taken, bits, slotSize);
  }

  /// Returns the first number of the slot of one run of a node, which copies of its database do not
  /// share. It avoids the slots of all actors and of the epochs that began earlier.
  ///
  /// @param epochs the IDs of the newest epochs of other actors
  /// @return a negative number if no slot is free
  static long slotOfEpoch(
      long epochId, SortedSet<ActorId> actors, Collection<Long> epochs, int bits, int slotSize) {
    var taken = new TreeSet<Long>();
    for (ActorId actor : actors) {
      taken.add(slotStart(findFreeSlot(actor, taken, bits, slotSize)));
    }
    for (long earlier : new TreeSet<>(epochs).headSet(epochId)) {
      long slot = findFreeSlot(new ActorId(earlier, 0), taken, bits, slotSize);
      if (slot >= 0) {
        taken.add(slot);
      }
    }
    return findFreeSlot(new ActorId(epochId, 0), taken, bits, slotSize);
  }

  private static long slotStart(long slot) {
    return slot < 0 ? ~slot : slot;
  }

  private static long findFreeSlot(
      ActorId actor, NavigableSet<Long> taken, int bits, int slotSize) {
    long random = actor.high() ^ mix(actor.low());
    long slot = 0;
    for (int tries = 0; tries < TRIES_MAX; tries++) {
      random = mix(random);
      slot = Long.remainderUnsigned(random, (1L << bits) - slotSize + 1);
      if (taken.subSet(slot - slotSize + 1, slot + slotSize).isEmpty()) {
        return slot;
      }
    }
    return ~slot;
  }
}
