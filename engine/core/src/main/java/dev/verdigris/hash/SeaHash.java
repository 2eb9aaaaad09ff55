package dev.verdigris.hash;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// SeaHash, a fast 64-bit hash that is not cryptographically secure. Corrosion uses it to identify
/// live queries and to detect changed Consul entries.
///
/// The algorithm is specified in docs.rs/seahash, module `seahash::reference`.
public final class SeaHash {
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long PRIME = 0x6eed0e9da4d94a4fL;
  private static final long A = 0x16f11fe89b0d677cL;
  private static final long B = 0xb480a793d8e6c86cL;
  private static final long C = 0x6fe2e5aaf078ebc9L;
  private static final long D = 0x14f994a4c5259381L;

  private SeaHash() {}

  public static long of(byte[] bytes) {
    return of(0, bytes, 0, bytes.length);
  }

  /// @param seed 0 for the standard hash
  public static long of(long seed, byte[] bytes, int from, int to) {
    long a = A ^ seed;
    long b = B;
    long c = C;
    long d = D;
    int at = from;
    while (at < to) {
      long word = to - at >= Long.BYTES ? (long) LONGS.get(bytes, at) : lastWord(bytes, at, to);
      long mixed = mix(a ^ word);
      a = b;
      b = c;
      c = d;
      d = mixed;
      at += Long.BYTES;
    }
    return mix(a ^ b ^ c ^ d ^ (to - from));
  }

  private static long lastWord(byte[] bytes, int from, int to) {
    long word = 0;
    for (int i = to - 1; i >= from; i--) {
      word = word << 8 | bytes[i] & 0xff;
    }
    return word;
  }

  private static long mix(long word) {
    long x = word * PRIME;
    x ^= (x >>> 32) >>> (x >>> 60);
    return x * PRIME;
  }
}
