package dev.verdigris.crr.tables;

import dev.verdigris.model.PackedKey;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;

/// The rows a transaction has touched, each once, in the order of their first touch.
///
/// Bytes and positions in a few arrays instead of an object per row: a bulk load touches millions,
/// and mostly in the order of the keys. As long as keys rise they are found again by halving; only
/// those that come out of order are hashed. About 8 bytes a row beside the key, 30 for one out of
/// order.
public final class TouchedRows {
  private byte[] keys = new byte[1024];
  private int[] ends = new int[64];
  private int[] tables = new int[64];
  private int count;

  /// The rows before this one are in rising order of table and key.
  private int rising;

  // Open addressing over the other rows: position + 1, or 0. At most half full.
  private int[] slots = new int[128];

  /// None yet.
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

  /// All keys on end.
  public byte[] keyBytes() {
    return keys;
  }

  /// The most memory that is needed while a key is added: an array that grows is there twice.
  public long bytesToAdd(int keyLength) {
    long numbers = 2L * ends.length + slots.length;
    numbers += count == ends.length ? 2L * count : 0;
    numbers += (count + 1 - rising) * 2 > slots.length ? 2L * slots.length : 0;
    boolean isFull = keys.length - keyStart(count) < keyLength;
    return Integer.BYTES * numbers + keys.length + (isFull ? grown(keys.length) : 0L);
  }

  /// The rows that are here now, each made when it is asked for.
  public List<RowKey> asRowKeys(Tables known) {
    int size = count;
    return new AbstractList<>() {
      @Override
      public RowKey get(int row) {
        return new RowKey(
            known.byId(table(row)).name(),
            new PackedKey(Arrays.copyOfRange(keys, keyStart(row), keyEnd(row))));
      }

      @Override
      public int size() {
        return size;
      }
    };
  }

  public void clear() {
    if (ends.length > 64 * 1024) { // a bulk load's memory is not kept
      keys = new byte[1024];
      ends = new int[64];
      tables = new int[64];
      slots = new int[128];
    } else if (count > rising) {
      Arrays.fill(slots, 0);
    }
    count = 0;
    rising = 0;
  }

  /// Notes a row.
  ///
  /// @return which it is, counted from 0 in the order of their first touch
  public int add(int table, byte[] key, int length) {
    if (rising == count && (count == 0 || compare(count - 1, table, key, length) < 0)) {
      append(table, key, length);
      rising = count;
      return count - 1;
    }
    int known = findRising(table, key, length);
    return known >= 0 ? known : addHashed(table, key, length);
  }

  /// Whether a row was noted.
  public boolean contains(int table, byte[] key) {
    if (findRising(table, key, key.length) >= 0) {
      return true;
    }
    int slot = slot(table, key, key.length);
    while (slots[slot] != 0 && !is(slots[slot] - 1, table, key, key.length)) {
      slot = slot + 1 & slots.length - 1;
    }
    return slots[slot] != 0;
  }

  /// Forgets the rows that were noted last.
  ///
  /// @param kept how many stay
  public void cut(int kept) {
    boolean hashed = count > Math.max(rising, kept);
    count = Math.min(count, kept);
    rising = Math.min(rising, kept);
    if (hashed) {
      Arrays.fill(slots, 0);
      hashOthers();
    }
  }

  /// The key, if it is one whole number that is not negative; else a negative number.
  public long number(int row) {
    int start = keyStart(row);
    int length = ends[row] - start - 2;
    boolean isNumber = keys[start] == 1 && keys[start + 1] == (length << 3 | KeyPacker.INTEGER);
    long number = isNumber ? 0 : -1;
    for (int i = 0; isNumber && i < length; i++) {
      number = number << 8 | keys[start + 2 + i] & 0xff;
    }
    return number;
  }

  /// @return negative if it is not there
  private int findRising(int table, byte[] key, int length) {
    int low = 0;
    int high = rising - 1;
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
      if (is(slots[slot] - 1, table, key, length)) {
        return slots[slot] - 1;
      }
      slot = slot + 1 & slots.length - 1;
    }
    append(table, key, length);
    slots[slot] = count;
    if ((count - rising) * 2 > slots.length) {
      slots = new int[slots.length * 2];
      hashOthers();
    }
    return count - 1;
  }

  private boolean is(int row, int table, byte[] key, int length) {
    int start = keyStart(row);
    return tables[row] == table && Arrays.equals(keys, start, ends[row], key, 0, length);
  }

  private void append(int table, byte[] key, int length) {
    int start = count == 0 ? 0 : ends[count - 1];
    if (keys.length - start < length) {
      keys = Arrays.copyOf(keys, Math.max(grown(keys.length), Math.addExact(start, length)));
    }
    if (count == ends.length) {
      ends = Arrays.copyOf(ends, grown(count));
      tables = Arrays.copyOf(tables, grown(count));
    }
    System.arraycopy(key, 0, keys, start, length);
    ends[count] = start + length;
    tables[count] = table;
    count++;
  }

  private static int grown(int length) {
    return length + length / 2;
  }

  /// Fills the empty slots.
  private void hashOthers() {
    for (int row = rising; row < count; row++) {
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
