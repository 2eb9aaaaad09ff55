package dev.verdigris.model;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// The 16-byte identity of a node's database, which cr-sqlite calls a site ID.
///
/// IDs are ordered as unsigned big-endian bytes. The order is the final tie-breaker in conflict
/// resolution, so every node must agree on it.
///
/// @param high the first eight bytes, big-endian
/// @param low the last eight bytes, big-endian
public record ActorId(long high, long low) implements Comparable<ActorId> {
  public static final int BYTES = 16;

  /// The placeholder ID for a peer that is known only by its address.
  public static final ActorId NIL = new ActorId(0, 0);

  /// @throws IllegalArgumentException if `bytes` is not exactly 16 bytes long
  public static ActorId ofBytes(byte[] bytes) {
    if (bytes.length != BYTES) {
      throw new IllegalArgumentException("an actor ID must be 16 bytes long, got " + bytes.length);
    }
    return new ActorId(bigEndian(bytes, 0), bigEndian(bytes, 8));
  }

  /// Parses 32 case-insensitive hexadecimal digits, with or without UUID dashes.
  ///
  /// @throws IllegalArgumentException if `text` has any other format
  public static ActorId parse(String text) {
    return ofBytes(HexFormat.of().parseHex(text.replace("-", "")));
  }

  private static long bigEndian(byte[] bytes, int offset) {
    long value = 0;
    for (int i = 0; i < Long.BYTES; i++) {
      value = value << 8 | bytes[offset + i] & 0xff;
    }
    return value;
  }

  public byte[] toBytes() {
    var bytes = new byte[BYTES];
    for (int i = 0; i < Long.BYTES; i++) {
      bytes[i] = (byte) (high >>> 56 - 8 * i);
      bytes[8 + i] = (byte) (low >>> 56 - 8 * i);
    }
    return bytes;
  }

  public boolean isNil() {
    return high == 0 && low == 0;
  }

  @Override
  public int compareTo(ActorId other) {
    int byHigh = Long.compareUnsigned(high, other.high);
    return byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
  }

  /// Equivalent to the generated method. This method and [#hashCode] are handwritten because the
  /// generated ones are slow until JIT-compiled, and they run for every member in every packet.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ActorId that && low == that.low && high == that.high;
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(high) + Long.hashCode(low);
  }

  /// Returns the ID in UUID format, with dashes.
  public String toUuidString() {
    String hex = toString();
    return String.join(
        "-",
        hex.substring(0, 8),
        hex.substring(8, 12),
        hex.substring(12, 16),
        hex.substring(16, 20),
        hex.substring(20));
  }

  /// Returns the ID as 32 lowercase hexadecimal digits.
  @Override
  public String toString() {
    return HexFormat.of().formatHex(toBytes());
  }
}
