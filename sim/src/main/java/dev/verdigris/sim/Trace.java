package dev.verdigris.sim;

/// A running hash of all events. Barring collisions, two runs have the same hash exactly when they
/// are identical.
final class Trace {
  private long hash;
  private long events;

  /// Adds an event to the hash.
  ///
  /// @param code a code that is stable across JVMs, so never an identity hash
  void add(long nanos, int host, long code) {
    events++;
    hash = mix(mix(mix(hash, nanos), host), code);
  }

  long hash() {
    return hash;
  }

  long events() {
    return events;
  }

  /// Applies the SplitMix64 finalizer to the combined value.
  private static long mix(long digest, long value) {
    long z = (digest ^ value) + 0x9e3779b97f4a7c15L;
    z = (z ^ z >>> 30) * 0xbf58476d1ce4e5b9L;
    z = (z ^ z >>> 27) * 0x94d049bb133111ebL;
    return z ^ z >>> 31;
  }
}
