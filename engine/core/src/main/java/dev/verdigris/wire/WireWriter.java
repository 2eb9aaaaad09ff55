package dev.verdigris.wire;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/// A growable output buffer with a size limit.
///
/// Every method throws [IllegalArgumentException] for data that a decoder would reject.
final class WireWriter {
  private static final VarHandle BIG_ENDIAN_LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private static final int VARINT_BYTES_MAX = 10;

  private final int bytesMax;
  private byte[] bytes;
  private int size;
  private int rangesLeft = WireFormat.RANGES_PER_MESSAGE_MAX;

  /// @param capacity the initial buffer size
  /// @param bytesMax the maximum total size
  WireWriter(int capacity, int bytesMax) {
    this.bytesMax = bytesMax;
    bytes = new byte[capacity];
  }

  int size() {
    return size;
  }

  byte[] toBytes() {
    if (size > bytesMax) {
      throw tooLarge(size);
    }
    return size == bytes.length ? bytes : Arrays.copyOf(bytes, size);
  }

  void u8(int value) {
    reserve(1);
    bytes[size++] = (byte) value;
  }

  void u16(int value) {
    reserve(2);
    bytes[size++] = (byte) (value >>> 8);
    bytes[size++] = (byte) value;
  }

  void fixed64(long value) {
    reserve(Long.BYTES);
    BIG_ENDIAN_LONG.set(bytes, size, value);
    size += Long.BYTES;
  }

  /// Writes seven bits per byte, least significant first. The high bit marks a continuation.
  void varint(long value) {
    reserve(VARINT_BYTES_MAX);
    long rest = value;
    while ((rest & ~0x7fL) != 0) {
      bytes[size++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    bytes[size++] = (byte) rest;
  }

  /// Writes a zigzag varint, which maps 0, -1, 1, -2, … to 0, 1, 2, 3, ….
  void signed(long value) {
    varint(value << 1 ^ value >> 63);
  }

  void counter(long value, String field) {
    if (value < 0 || value > WireFormat.COUNTER_MAX) {
      throw new IllegalArgumentException(
          field + " is outside the range of the wire format: " + value);
    }
    varint(value);
  }

  void count(int count, int max, String field) {
    if (count > max) {
      throw new IllegalArgumentException(field + " exceed the limit of " + max + ": " + count);
    }
    varint(count);
  }

  /// Counts ranges against the limit for the whole message.
  void countRanges(int count) {
    if (count > rangesLeft) {
      throw new IllegalArgumentException(
          "ranges exceed the limit of " + WireFormat.RANGES_PER_MESSAGE_MAX + " per message");
    }
    rangesLeft -= count;
  }

  void raw(byte[] from) {
    reserve(from.length);
    System.arraycopy(from, 0, bytes, size, from.length);
    size += from.length;
  }

  void lengthAndBytes(byte[] from, int max, String field) {
    count(from.length, max, field);
    raw(from);
  }

  void append(WireWriter other) {
    reserve(other.size);
    System.arraycopy(other.bytes, 0, bytes, size, other.size);
    size += other.size;
  }

  /// Starts a length-prefixed section that a decoder can skip. Pass the result to [#endSection].
  int beginSection() {
    u8(0);
    return size;
  }

  /// Ends a section by writing its length in front of it.
  void endSection(int start) {
    int length = size - start;
    int lengthBytes = sizeOf(length);
    if (lengthBytes > 1) {
      reserve(lengthBytes - 1);
      System.arraycopy(bytes, start, bytes, start + lengthBytes - 1, length);
    }
    size = start - 1;
    varint(length);
    size += length;
  }

  /// Returns the encoded size of `value` as a varint.
  static int sizeOf(long value) {
    return (70 - Long.numberOfLeadingZeros(value | 1)) / 7;
  }

  private void reserve(int count) {
    if (count > bytes.length - size) {
      grow(count);
    }
  }

  private void grow(int count) {
    long needed = (long) size + count;
    // A varint reserves more space than it may use, so only `toBytes` enforces the exact limit.
    if (needed > bytesMax + (long) VARINT_BYTES_MAX) {
      throw tooLarge(needed);
    }
    bytes =
        Arrays.copyOf(
            bytes,
            (int)
                Math.max(needed, Math.min(2L * bytes.length, (long) bytesMax + VARINT_BYTES_MAX)));
  }

  private IllegalArgumentException tooLarge(long needed) {
    return new IllegalArgumentException(
        "frame exceeds the limit of " + bytesMax + " bytes: " + needed);
  }
}
