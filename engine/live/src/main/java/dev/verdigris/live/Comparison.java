package dev.verdigris.live;

import dev.verdigris.hash.SeaHash;
import java.security.SecureRandom;
import java.util.Arrays;

/// Compares a whole result with the one that is kept, in memory of some 40 bytes a row.
///
/// Rows are told apart by hashes: two of 64 bits for each, one of them with a secret of this
/// process, so that nobody can write a value that is taken for another.
final class Comparison {
  private static final long SEED = new SecureRandom().nextLong();
  private static final int NONE = -1;

  private long[] rows = new long[16];
  private long[] keys = new long[16];
  private long[] cells = new long[16];
  private int[] nextOfSlot = new int[16];
  private boolean[] found = new boolean[16];
  private int count;
  private int[] slots = new int[0];

  /// Adds a row that is kept. All of them come before the first [#isKept].
  void keep(long row, long key, byte[] content) {
    if (count == rows.length) {
      int room = Math.multiplyExact(count, 2);
      rows = Arrays.copyOf(rows, room);
      keys = Arrays.copyOf(keys, room);
      cells = Arrays.copyOf(cells, room);
      nextOfSlot = Arrays.copyOf(nextOfSlot, room);
      found = Arrays.copyOf(found, room);
    }
    rows[count] = row;
    keys[count] = key;
    cells[count] = hash(content);
    count++;
  }

  boolean isEmpty() {
    return count == 0;
  }

  private static long hash(byte[] content) {
    return SeaHash.of(SEED, content, 0, content.length);
  }

  private void index() {
    slots = new int[Integer.highestOneBit(Math.max(count, 8)) * 2];
    Arrays.fill(slots, NONE);
    for (int i = count - 1; i >= 0; i--) { // so that the first kept is the first found
      int slot = slot(keys[i]);
      nextOfSlot[i] = slots[slot];
      slots[slot] = i;
    }
  }

  private int slot(long key) {
    return (int) (key ^ key >>> 32) & slots.length - 1;
  }

  /// Whether a row of the new result is kept as it is; each that is kept counts once.
  boolean isKept(long key, byte[] content) {
    if (slots.length == 0) {
      index();
    }
    long hash = hash(content);
    int slot = slot(key);
    int before = NONE;
    for (int i = slots[slot]; i != NONE; i = nextOfSlot[i]) {
      if (keys[i] == key && cells[i] == hash) {
        take(i, before, slot);
        return true;
      }
      before = i;
    }
    return false;
  }

  /// Takes a row out of its slot, so that the next of many equal ones is found as fast.
  private void take(int row, int before, int slot) {
    found[row] = true;
    if (before == NONE) {
      slots[slot] = nextOfSlot[row];
    } else {
      nextOfSlot[before] = nextOfSlot[row];
    }
  }

  /// A kept row of this key that the new result does not have, which is then no more looked for;
  /// 0 if there is none. To be asked after all of the result has been through [#isKept].
  long takeLeft(long key) {
    if (slots.length == 0) {
      index();
    }
    int slot = slot(key);
    int before = NONE;
    for (int i = slots[slot]; i != NONE; i = nextOfSlot[i]) {
      if (keys[i] == key) {
        take(i, before, slot);
        return rows[i];
      }
      before = i;
    }
    return 0;
  }

  /// Takes a row that is gone.
  @FunctionalInterface
  interface Gone {
    void take(long row, long key);
  }

  /// Shows the kept rows that the new result does not have.
  void forEachLeft(Gone visitor) {
    for (int i = 0; i < count; i++) {
      if (!found[i]) {
        visitor.take(rows[i], keys[i]);
      }
    }
  }
}
