package dev.verdigris.consul;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/// SeaHash of 64 bits with its default seeds, by which Corrosion tells whether an entry has
/// changed.
final class SeaHash {
  private static final VarHandle WORD =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long FACTOR = 0x6eed0e9da4d94a4fL;

  private SeaHash() {}

  /// Words go to four lanes in turn; a last short one is filled up with zeros.
  static long of(byte[] bytes) {
    long[] lanes = {
      0x16f11fe89b0d677cL, 0xb480a793d8e6c86cL, 0x6fe2e5aaf078ebc9L, 0x14f994a4c5259381L
    };
    byte[] words = Arrays.copyOf(bytes, (bytes.length + 7) / 8 * 8);
    for (int at = 0; at < words.length; at += 8) {
      int lane = at / 8 % lanes.length;
      lanes[lane] = diffuse(lanes[lane] ^ (long) WORD.get(words, at));
    }
    return diffuse(lanes[0] ^ lanes[1] ^ lanes[2] ^ lanes[3] ^ bytes.length);
  }

  private static long diffuse(long word) {
    long mixed = word * FACTOR;
    mixed ^= mixed >>> 32 >>> (mixed >>> 60);
    return mixed * FACTOR;
  }
}
