package dev.verdigris.crr.check;

import static dev.verdigris.hash.SplitMix64.avalanche;

/// A set of hashes of the (site, version, table, key) log entries in one pass. With four million
/// entries, the probability of a false positive is 2⁻⁴².
final class LoggedWrites {
  private long[] slots = new long[1 << 12];
  private int count;
  private boolean hasZero;

  void add(long hash) {
    if (hash == 0) {
      hasZero = true;
      return;
    }
    if (2 * count >= slots.length) {
      grow();
    }
    if (put(slots, hash)) {
      count++;
    }
  }

  boolean contains(long hash) {
    if (hash == 0) {
      return hasZero;
    }
    int slot = slot(slots, hash);
    while (slots[slot] != 0) {
      if (slots[slot] == hash) {
        return true;
      }
      slot = slot + 1 & slots.length - 1;
    }
    return false;
  }

  private void grow() {
    var larger = new long[slots.length * 2];
    for (long hash : slots) {
      if (hash != 0) {
        put(larger, hash);
      }
    }
    slots = larger;
  }

  private static boolean put(long[] slots, long hash) {
    int slot = slot(slots, hash);
    while (slots[slot] != 0) {
      if (slots[slot] == hash) {
        return false;
      }
      slot = slot + 1 & slots.length - 1;
    }
    slots[slot] = hash;
    return true;
  }

  private static int slot(long[] slots, long hash) {
    return (int) hash & slots.length - 1;
  }

  /// Returns the pass that handles a hash. It avoids the low bits, which select the slot.
  static int pass(long hash, int passes) {
    return (int) ((hash >>> 33) % passes);
  }

  static long hash(long site, long version, int table, byte[] key) {
    long hash = avalanche(site * 0x9e3779b97f4a7c15L + version);
    hash = avalanche(hash ^ table);
    for (byte b : key) {
      hash = (hash ^ b & 0xff) * 0x100000001b3L;
    }
    return avalanche(hash);
  }
}
