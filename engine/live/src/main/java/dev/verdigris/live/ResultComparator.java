package dev.verdigris.live;

import dev.verdigris.hash.SeaHash;
import java.security.SecureRandom;
import java.util.Arrays;

/// Compares a freshly evaluated result with the stored one, using about 40 bytes of memory per row.
///
/// Each row is represented by two 64-bit hashes. One is seeded with a per-process secret, so that a
/// client cannot craft a value that collides with another.
final class ResultComparator {
  private static final long SEED = new SecureRandom().nextLong();
  private static final int NONE = -1;

  private long[] rows = new long[16];
  private long[] keys = new long[16];
  private long[] cells = new long[16];
  private int[] nextOfSlot = new int[16];
  private boolean[] matched = new boolean[16];
  private int count;
  private int[] slots = new int[0];

  /// Adds a stored row. All stored rows must be added before the first call to [#matchUnchanged].
  void addStored(long row, long key, byte[] content) {
    if (count == rows.length) {
      int capacity = Math.multiplyExact(count, 2);
      rows = Arrays.copyOf(rows, capacity);
      keys = Arrays.copyOf(keys, capacity);
      cells = Arrays.copyOf(cells, capacity);
      nextOfSlot = Arrays.copyOf(nextOfSlot, capacity);
      matched = Arrays.copyOf(matched, capacity);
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
    // In reverse, so that rows are matched in the order they were added.
    for (int i = count - 1; i >= 0; i--) {
      int slot = slot(keys[i]);
      nextOfSlot[i] = slots[slot];
      slots[slot] = i;
    }
  }

  private int slot(long key) {
    return (int) (key ^ key >>> 32) & slots.length - 1;
  }

  /// Returns whether an identical row is stored, and marks that row as matched. Each stored row
  /// matches only once.
  boolean matchUnchanged(long key, byte[] content) {
    if (slots.length == 0) {
      index();
    }
    long hash = hash(content);
    int slot = slot(key);
    int previous = NONE;
    for (int i = slots[slot]; i != NONE; i = nextOfSlot[i]) {
      if (keys[i] == key && cells[i] == hash) {
        markMatched(i, previous, slot);
        return true;
      }
      previous = i;
    }
    return false;
  }

  /// Unlinks a row from its hash slot, so that matching many equal rows stays fast.
  private void markMatched(int row, int previous, int slot) {
    matched[row] = true;
    if (previous == NONE) {
      slots[slot] = nextOfSlot[row];
    } else {
      nextOfSlot[previous] = nextOfSlot[row];
    }
  }

  /// Marks an unmatched stored row with this key as matched and returns its ID, or 0 if there is
  /// none. Until all new rows have been passed to [#matchUnchanged], it may take an unchanged row.
  long matchByKey(long key) {
    if (slots.length == 0) {
      index();
    }
    int slot = slot(key);
    int previous = NONE;
    for (int i = slots[slot]; i != NONE; i = nextOfSlot[i]) {
      if (keys[i] == key) {
        markMatched(i, previous, slot);
        return rows[i];
      }
      previous = i;
    }
    return 0;
  }

  /// Receives a stored row that is not in the new result.
  @FunctionalInterface
  interface UnmatchedVisitor {
    void visit(long row, long key);
  }

  /// Visits the stored rows that are not in the new result.
  void forEachUnmatched(UnmatchedVisitor visitor) {
    for (int i = 0; i < count; i++) {
      if (!matched[i]) {
        visitor.visit(rows[i], keys[i]);
      }
    }
  }
}
