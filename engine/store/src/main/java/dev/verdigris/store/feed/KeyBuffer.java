package dev.verdigris.store.feed;

import dev.verdigris.model.PackedKey;
import dev.verdigris.store.TouchedKeys;
import java.util.Arrays;
import java.util.function.Consumer;

/// Stores touched keys compactly, as one array of bytes and one of end offsets, because there may
/// be many of them.
final class KeyBuffer implements TouchedKeys {
  private static final int INITIAL_BYTES = 64;

  private byte[] bytes = new byte[INITIAL_BYTES];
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

  /// Returns the approximate memory use.
  long sizeBytes() {
    return bytes.length + 4L * ends.length;
  }

  void add(byte[] from, int start, int end) {
    int oldLength = count == 0 ? 0 : ends[count - 1];
    int newLength = Math.addExact(oldLength, end - start);
    if (newLength > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(newLength, bytes.length * 2));
    }
    if (count == ends.length) {
      ends = Arrays.copyOf(ends, count * 2);
    }
    System.arraycopy(from, start, bytes, oldLength, end - start);
    ends[count++] = newLength;
  }

  void markAllTouched() {
    all = true;
    count = 0;
    bytes = new byte[0];
    ends = new int[1];
  }
}
