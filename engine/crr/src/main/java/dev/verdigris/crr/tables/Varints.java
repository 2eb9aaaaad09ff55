package dev.verdigris.crr.tables;

import dev.verdigris.model.InvariantViolationError;

/// Encodes integers in a variable number of bytes: seven bits per byte, least significant first,
/// with the high bit set on all but the last byte.
public final class Varints {
  public static final int BYTES_MAX = 10;

  private Varints() {}

  /// Writes a number at position `at` and returns the position after it.
  public static int put(byte[] out, int at, long number) {
    while ((number & ~0x7fL) != 0) {
      out[at++] = (byte) (number | 0x80);
      number >>>= 7;
    }
    out[at++] = (byte) number;
    return at;
  }

  /// Decodes bytes that the engine wrote itself, so malformed input means a corrupt database.
  public static final class Reader {
    private final byte[] bytes;
    private int at;

    public Reader(byte[] bytes) {
      this.bytes = bytes;
    }

    public boolean hasMore() {
      return at < bytes.length;
    }

    public int position() {
      return at;
    }

    public void skip(int count) {
      InvariantViolationError.check(
          count >= 0 && count <= bytes.length - at, "packed data must not end within an entry");
      at += count;
    }

    public long next() {
      long number = 0;
      for (int shift = 0; shift < Long.SIZE; shift += 7) {
        InvariantViolationError.check(
            at < bytes.length, "packed data must not end within a varint");
        byte b = bytes[at++];
        number |= (b & 0x7fL) << shift;
        if (b >= 0) {
          return number;
        }
      }
      throw new InvariantViolationError("a varint must have at most ten bytes");
    }
  }
}
