package dev.verdigris.crr.tables;

import dev.verdigris.sqlite.Arguments;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;

/// Packs the arguments of an SQL function call into a reused array, in the format of
/// [dev.verdigris.model.PackedKey].
public final class KeyPacker {
  static final int INTEGER = 1;
  private static final int REAL = 2;
  private static final int TEXT = 3;
  private static final int BLOB = 4;
  private static final int NULL = 5;

  private byte[] bytes = new byte[256];
  private int length;
  private long integralReals;

  /// Creates a packer with an empty buffer.
  public KeyPacker() {}

  public byte[] bytes() {
    return bytes;
  }

  public int length() {
    return length;
  }

  /// Returns a bit mask of the values, among the first 63, that are a REAL equal to an integer.
  public long integralReals() {
    return integralReals;
  }

  /// Packs `count` arguments, starting at `first`.
  public void pack(Arguments arguments, int first, int count) {
    bytes[0] = (byte) count;
    length = 1;
    integralReals = 0;
    for (int i = first; i < first + count; i++) {
      switch (arguments.type(i)) {
        case NULL -> {
          reserve(1);
          bytes[length++] = NULL;
        }
        case INTEGER -> putNumber(INTEGER, arguments.longAt(i));
        case FLOAT -> {
          reserve(9);
          bytes[length++] = REAL;
          double value = arguments.doubleAt(i);
          putBigEndian(Double.doubleToRawLongBits(value), Long.BYTES);
          if (value == Math.rint(value) && Math.abs(value) < 0x1p63 && i - first < Long.SIZE - 1) {
            integralReals |= 1L << i - first;
          }
        }
        case TEXT -> putContent(TEXT, arguments.bytesAt(i));
        case BLOB -> putContent(BLOB, arguments.bytesAt(i));
      }
    }
  }

  private void putContent(int type, MemorySegment content) {
    int size = (int) content.byteSize();
    putNumber(type, size);
    reserve(size);
    MemorySegment.copy(content, ValueLayout.JAVA_BYTE, 0, bytes, length, size);
    length += size;
  }

  private void putNumber(int type, long number) {
    reserve(9);
    int count = (Long.SIZE - Long.numberOfLeadingZeros(number) + 7) / 8;
    bytes[length++] = (byte) (count << 3 | type);
    putBigEndian(number, count);
  }

  private void putBigEndian(long number, int count) {
    for (int shift = 8 * (count - 1); shift >= 0; shift -= 8) {
      bytes[length++] = (byte) (number >>> shift);
    }
  }

  private void reserve(int extraBytes) {
    if (bytes.length - length < extraBytes) {
      bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, Math.addExact(length, extraBytes)));
    }
  }
}
