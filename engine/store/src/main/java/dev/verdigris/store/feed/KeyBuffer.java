package dev.verdigris.store.feed;

import dev.verdigris.model.PackedKey;
import dev.verdigris.store.TouchedKeys;
import java.util.Arrays;
import java.util.function.Consumer;

/// Stores touched keys compactly, as one array of bytes and one of end offsets, because there may be
/// many of them.
final class KeyBuffer implements TouchedKeys {
  private static final int FIRST_BYTES = 64;

  private byte[] bytes = new byte[FIRST_BYTES];
  private int[] ends = new int[4];
  private int count;
  private boolean all;

  KeyBuffer() {}

  @Override
  public boolean isAll() {
    return all;
  }

  @Override
  public int count() {
    return count;
  }

  @Override
  public void forEach(Consumer<PackedKey> visitor) {
    for (int i = 0; i < count; i++) {
      int start = i == 0 ? 0 : ends[i - 1];
      visitor.accept(new PackedKey(Arrays.copyOfRange(bytes, start, ends[i])));
    }
  }

  /// What it takes of memory, about.
  long sizeBytes() {
    return bytes.length + 4L * ends.length;
  }

  void add(byte[] from, int start, int end) {
    int before = count == 0 ? 0 : ends[count - 1];
    int after = Math.addExact(before, end - start);
    if (after > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(after, bytes.length * 2));
    }
    if (count == ends.length) {
      ends = Arrays.copyOf(ends, count * 2);
    }
    System.arraycopy(from, start, bytes, before, end - start);
    ends[count++] = after;
  }

  void becomeAll() {
    all = true;
    count = 0;
    bytes = new byte[0];
    ends = new int[1];
  }
}
