package dev.verdigris.hash;

/// The mixing steps of SplitMix64 (Steele, Lea and Flood, 2014). Nodes compare and store the
/// results, so they must never change.
public final class SplitMix64 {
  private static final long GOLDEN_GAMMA = 0x9e3779b97f4a7c15L;

  private SplitMix64() {}

  /// Mixes a value into a running hash.
  public static long mix(long hash, long value) {
    return mix(hash ^ value);
  }

  /// Returns the first number that the generator produces from `seed`.
  public static long mix(long seed) {
    return avalanche(seed + GOLDEN_GAMMA);
  }

  /// The finalizer alone, which maps 0 to 0.
  public static long avalanche(long value) {
    long z = (value ^ value >>> 30) * 0xbf58476d1ce4e5b9L;
    z = (z ^ z >>> 27) * 0x94d049bb133111ebL;
    return z ^ z >>> 31;
  }
}
