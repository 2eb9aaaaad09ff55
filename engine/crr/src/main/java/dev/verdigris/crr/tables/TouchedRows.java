package dev.verdigris.crr.tables;

import dev.verdigris.model.PackedKey;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiPredicate;

/// The set of rows that a transaction has modified, in order of first modification.
///
/// A bulk load modifies millions of rows, mostly in key order, so they are stored in a few arrays
/// instead of an object per row. The initial ascending run of keys is searched by binary search,
/// and only later keys are hashed. A row costs about 8 bytes plus its key, or 30 if it is hashed.
public final class TouchedRows {
  private byte[] keys = new byte[1024];
  private int[] ends = new int[64];
  private int[] tables = new int[64];
  private int count;

  /// The number of leading rows that are in ascending order of table and key.
  private int sortedCount;

  // An open-addressing hash table for the remaining rows, at most half full. A slot holds the row
  // index plus 1, or 0 if it is empty.
  private int[] slots = new int[128];

  /// Creates an empty set.
  public TouchedRows() {}

  public int count() {
    return count;
  }

  public int table(int row) {
    return tables[row];
  }

  public int keyStart(int row) {
    return row == 0 ? 0 : ends[row - 1];
  }

  public int keyEnd(int row) {
    return ends[row];
  }

  /// Returns the buffer with all keys concatenated.
  public byte[] keyBytes() {
    return keys;
  }

  /// Returns the peak memory use while adding a key. An array that grows exists twice for a moment.
  public long bytesToAdd(int keyLength) {
    long ints = 2L * ends.length + slots.length;
    ints += count == ends.length ? 2L * count : 0;
    ints += (count + 1 - sortedCount) * 2 > slots.length ? 2L * slots.length : 0;
    boolean isFull = keys.length - keyStart(count) < keyLength;
    return Integer.BYTES * ints + keys.length + (isFull ? grownCapacity(keys.length) : 0L);
  }

  /// Returns a view of the current rows that creates each element on access.
  public List<RowKey> asRowKeys(Tables catalog) {
    int size = count;
    return new AbstractList<>() {
      @Override
      public RowKey get(int row) {
        return new RowKey(
            catalog.byId(table(row)).name(),
            new PackedKey(Arrays.copyOfRange(keys, keyStart(row), keyEnd(row))));
      }

      @Override
      public int size() {
        return size;
      }
    };
  }

  public void clear() {
    if (ends.length > 64 * 1024) { // release the memory of a bulk load
      keys = new byte[1024];
      ends = new int[64];
      tables = new int[64];
      slots = new int[128];
    } else if (count > sortedCount) {
      Arrays.fill(slots, 0);
    }
    count = 0;
    sortedCount = 0;
  }

  /// Adds a row unless it is already present.
  ///
  /// @return the row's zero-based index
  public int add(int table, byte[] key, int length) {
    if (sortedCount == count && (count == 0 || compare(count - 1, table, key, length) < 0)) {
      append(table, key, length);
      sortedCount = count;
      return count - 1;
    }
    int existing = findInSortedPrefix(table, key, length);
    return existing >= 0 ? existing : addHashed(table, key, length);
  }

  /// Returns whether the row has been added.
  public boolean contains(int table, byte[] key) {
    if (findInSortedPrefix(table, key, key.length) >= 0) {
      return true;
    }
    int slot = slot(table, key, key.length);
    while (slots[slot] != 0 && !matches(slots[slot] - 1, table, key, key.length)) {
      slot = slot + 1 & slots.length - 1;
    }
    return slots[slot] != 0;
  }

  /// Removes the most recently added rows.
  ///
  /// @param kept the number of rows to keep
  public void truncate(int kept) {
    boolean hashed = count > Math.max(sortedCount, kept);
    count = Math.min(count, kept);
    sortedCount = Math.min(sortedCount, kept);
    if (hashed) {
      Arrays.fill(slots, 0);
      rehash();
    }
  }

  /// Removes the rows whose table and key match. The others keep their order, but not their indexes.
  public void removeIf(BiPredicate<Integer, PackedKey> isRemoved) {
    int before = count;
    truncate(0);
    int start = 0;
    for (int row = 0; row < before; row++) { // A row is read before its place is overwritten.
      int end = ends[row];
      byte[] key = Arrays.copyOfRange(keys, start, end);
      if (!isRemoved.test(tables[row], new PackedKey(key))) {
        add(tables[row], key, key.length);
      }
      start = end;
    }
  }

  /// Returns the key if it is a single non-negative integer, and a negative number otherwise.
  public long integerKey(int row) {
    int start = keyStart(row);
    int length = ends[row] - start - 2;
    boolean isNumber = keys[start] == 1 && keys[start + 1] == (length << 3 | KeyPacker.INTEGER);
    long number = isNumber ? 0 : -1;
    for (int i = 0; isNumber && i < length; i++) {
      number = number << 8 | keys[start + 2 + i] & 0xff;
    }
    return number;
  }

  /// Returns the row's index in the sorted prefix, or a negative number if it is not found.
  private int findInSortedPrefix(int table, byte[] key, int length) {
    int low = 0;
    int high = sortedCount - 1;
    while (low <= high) {
      int middle = low + high >>> 1;
      int order = compare(middle, table, key, length);
      if (order == 0) {
        return middle;
      }
      low = order < 0 ? middle + 1 : low;
      high = order < 0 ? high : middle - 1;
    }
    return -1;
  }

  private int compare(int row, int table, byte[] key, int length) {
    return tables[row] != table
        ? Integer.compare(tables[row], table)
        : Arrays.compareUnsigned(keys, keyStart(row), ends[row], key, 0, length);
  }

  private int addHashed(int table, byte[] key, int length) {
    int slot = slot(table, key, length);
    while (slots[slot] != 0) {
      if (matches(slots[slot] - 1, table, key, length)) {
        return slots[slot] - 1;
      }
      slot = slot + 1 & slots.length - 1;
    }
    append(table, key, length);
    slots[slot] = count;
    if ((count - sortedCount) * 2 > slots.length) {
      slots = new int[slots.length * 2];
      rehash();
    }
    return count - 1;
  }

  private boolean matches(int row, int table, byte[] key, int length) {
    int start = keyStart(row);
    return tables[row] == table && Arrays.equals(keys, start, ends[row], key, 0, length);
  }

  private void append(int table, byte[] key, int length) {
    int start = count == 0 ? 0 : ends[count - 1];
    if (keys.length - start < length) {
      keys =
          Arrays.copyOf(keys, Math.max(grownCapacity(keys.length), Math.addExact(start, length)));
    }
    if (count == ends.length) {
      ends = Arrays.copyOf(ends, grownCapacity(count));
      tables = Arrays.copyOf(tables, grownCapacity(count));
    }
    System.arraycopy(key, 0, keys, start, length);
    ends[count] = start + length;
    tables[count] = table;
    count++;
  }

  private static int grownCapacity(int length) {
    return length + length / 2;
  }

  /// Inserts the unsorted rows into the hash table, which must be empty.
  private void rehash() {
    for (int row = sortedCount; row < count; row++) {
      int start = keyStart(row);
      int slot = slot(hash(tables[row], keys, start, ends[row]));
      while (slots[slot] != 0) {
        slot = slot + 1 & slots.length - 1;
      }
      slots[slot] = row + 1;
    }
  }

  private int slot(int table, byte[] key, int length) {
    return slot(hash(table, key, 0, length));
  }

  private int slot(int hash) {
    return hash & slots.length - 1;
  }

  private static int hash(int table, byte[] bytes, int from, int to) {
    int hash = table;
    for (int i = from; i < to; i++) {
      hash = 31 * hash + bytes[i];
    }
    hash *= 0x9e3779b9;
    return hash ^ hash >>> 15;
  }
}
