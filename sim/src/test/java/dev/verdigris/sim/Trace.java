package dev.verdigris.sim;

import static dev.verdigris.hash.SplitMix64.mix;

import dev.verdigris.protocol.Input;

/// A running hash of all events. Barring collisions, two runs have the same hash exactly when they
/// are identical.
final class Trace {
  private long hash;

  /// Adds an event to the hash.
  ///
  /// @param code a code that is stable across JVMs, so never an identity hash
  void add(long nanos, int host, long code) {
    hash = mix(mix(mix(hash, nanos), host), code);
  }

  long hash() {
    return hash;
  }

  void add(long nanos, SimHost host, Input input) {
    add(nanos, host.index, InputCodes.of(input));
  }
}
