package dev.verdigris.time;

/// The host's physical clock, which may jump. The driver supplies it, and the simulator fakes it.
@FunctionalInterface
public interface WallClock {
  /// Returns the nanoseconds since 1970.
  long unixNanos();
}
