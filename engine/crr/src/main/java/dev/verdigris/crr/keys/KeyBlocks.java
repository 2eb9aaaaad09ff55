package dev.verdigris.crr.keys;

import static dev.verdigris.hash.SplitMix64.mix;

import dev.verdigris.model.ActorId;
import dev.verdigris.sql.GeneratedDefault;
import java.util.List;
import java.util.SortedSet;

/// Divides the 32-bit keys into blocks, and decides which of them an actor may use.
///
/// A block belongs to the known actor with the highest hash for it (rendezvous hashing). Two actors
/// that know each other therefore never share a block, whichever other actors they know.
final class KeyBlocks {
  static final int SIZE = 1 << 15;
  static final long KEY_MIN = GeneratedDefault.INT32_KEY_MIN;
  static final long KEY_LIMIT = 1L << 31;
  static final int COUNT = (int) ((KEY_LIMIT - KEY_MIN) / SIZE);

  private final ActorId self;
  private final List<ActorId> others;

  /// @param known the known actors, which may or may not include `self`
  KeyBlocks(ActorId self, SortedSet<ActorId> known) {
    this.self = self;
    this.others = known.stream().filter(actor -> !actor.equals(self)).toList();
  }

  /// Returns the first key of the block that contains `key`.
  static long start(long key) {
    return key - key % SIZE;
  }

  /// Returns whether the block that contains `key` belongs to this actor.
  boolean owns(long key) {
    long block = start(key);
    long own = hash(self, block);
    for (ActorId other : others) {
      if (hash(other, block) >= own) {
        return false;
      }
    }
    return true;
  }

  private static long hash(ActorId actor, long block) {
    return mix(actor.high() ^ mix(actor.low() ^ mix(block)));
  }
}
