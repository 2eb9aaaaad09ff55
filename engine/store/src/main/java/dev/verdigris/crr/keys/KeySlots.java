package dev.verdigris.crr.keys;

import dev.verdigris.model.ActorId;
import java.util.NavigableSet;
import java.util.SortedSet;
import java.util.TreeSet;

/// Gives each actor the numbers it may pick within a second, its slot: [#ROOM] of them, apart from
/// those of all actors it knows.
///
/// A slot follows from the actors' ids alone. In the order of these, each takes the first of its
/// own random numbers from which on there is room. So actors who know of each other agree on whose
/// is what, and need not speak of it.
final class KeySlots {
  /// Bits of a key that say which number of the second it is.
  static final int BITS = 22;

  /// Keys that an actor has within a second.
  static final int ROOM = 256;

  /// With 8,000 actors, who take half of what there is, one try in five finds room.
  private static final int TRIES_MAX = 64;

  private KeySlots() {}

  /// The first number of an actor.
  ///
  /// @param known actors; whether this one is among them makes no difference
  static int slotOf(ActorId actor, SortedSet<ActorId> known) {
    return (int) place(slotOf(actor, known, BITS, ROOM));
  }

  /// As the other, among numbers of so many bits.
  ///
  /// @return below zero if there is none: then it is the complement of a place that others have
  static long slotOf(ActorId actor, SortedSet<ActorId> known, int bits, int room) {
    var taken = new TreeSet<Long>();
    for (ActorId before : known.headSet(actor)) {
      taken.add(place(free(before, taken, bits, room)));
    }
    return free(actor, taken, bits, room);
  }

  private static long place(long slot) {
    return slot < 0 ? ~slot : slot;
  }

  private static long free(ActorId actor, NavigableSet<Long> taken, int bits, int room) {
    long random = actor.high() ^ mix(actor.low());
    long slot = 0;
    for (int tries = 0; tries < TRIES_MAX; tries++) {
      random = mix(random);
      slot = Long.remainderUnsigned(random, (1L << bits) - room + 1);
      if (taken.subSet(slot - room + 1, slot + room).isEmpty()) {
        return slot;
      }
    }
    return ~slot;
  }

  /// A step of SplitMix64.
  private static long mix(long seed) {
    long z = seed + 0x9e3779b97f4a7c15L;
    z = (z ^ z >>> 30) * 0xbf58476d1ce4e5b9L;
    z = (z ^ z >>> 27) * 0x94d049bb133111ebL;
    return z ^ z >>> 31;
  }
}
