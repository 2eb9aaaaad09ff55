package dev.verdigris.sim;

import static dev.verdigris.hash.SplitMix64.mix;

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
}
