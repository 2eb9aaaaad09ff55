package dev.verdigris.wire;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// A growable output buffer with a size limit.
///
/// Every method throws [IllegalArgumentException] for data that a decoder would reject.
final class WireWriter {
  private static final VarHandle BIG_ENDIAN_LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private static final int VARINT_BYTES_MAX = 10;

  /// Arrays of at least this size are copied only once, by [#toBytes].
  static final int DEFERRED_BYTES_MIN = 256 << 10;

  /// An array that belongs in front of `offset` in the buffer.
  private record Deferred(int offset, byte[] bytes) {}

  private final List<Deferred> deferred = new ArrayList<>();
  private int deferredBytes;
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
    return size + deferredBytes;
  }

  /// Returns the buffer space that [#append] needs for this writer.
  int bufferedBytes() {
    return size;
  }

  byte[] toBytes() {
    if (size() > bytesMax) {
      throw tooLarge(size());
    }
    if (deferred.isEmpty()) {
      return Arrays.copyOf(bytes, size);
    }
    ByteBuffer all = ByteBuffer.allocate(size());
    int from = 0;
    for (Deferred each : deferred) {
      all.put(bytes, from, each.offset() - from).put(each.bytes());
      from = each.offset();
    }
    return all.put(bytes, from, size - from).array();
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

  /// @param from must not be modified before [#toBytes]
  void raw(byte[] from) {
    if (from.length >= DEFERRED_BYTES_MIN) {
      defer(size, from);
      return;
    }
    reserve(from.length);
    System.arraycopy(from, 0, bytes, size, from.length);
    size += from.length;
  }

  void lengthAndBytes(byte[] from, int max, String field) {
    count(from.length, max, field);
    raw(from);
  }

  void append(WireWriter other) {
    for (Deferred each : other.deferred) {
      defer(size + each.offset(), each.bytes());
    }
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
    int total = length;
    int first = deferred.size();
    while (first > 0 && deferred.get(first - 1).offset() >= start) {
      total += deferred.get(--first).bytes().length;
    }
    int lengthBytes = sizeOf(total);
    for (int i = first; i < deferred.size(); i++) {
      Deferred moved = deferred.get(i);
      deferred.set(i, new Deferred(moved.offset() + lengthBytes - 1, moved.bytes()));
    }
    if (lengthBytes > 1) {
      reserve(lengthBytes - 1);
      System.arraycopy(bytes, start, bytes, start + lengthBytes - 1, length);
    }
    size = start - 1;
    varint(total);
    size += length;
  }

  /// Returns the encoded size of `value` as a varint.
  static int sizeOf(long value) {
    return (70 - Long.numberOfLeadingZeros(value | 1)) / 7;
  }

  private void defer(int offset, byte[] from) {
    if (from.length > bytesMax - size()) {
      throw tooLarge((long) size() + from.length);
    }
    deferred.add(new Deferred(offset, from));
    deferredBytes += from.length;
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
