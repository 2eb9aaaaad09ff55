package dev.verdigris.bench.scale;

import java.time.Duration;

/// Controls the pace of [System#nanoTime] and of all other clocks in this process. Thread-safe.
interface ProcessClock {
  /// Returns the monotonic time outside the process.
  long realNanos();

  /// Makes the next `duration` of the process's time last at least `factor` times as long outside.
  /// Waits for the previous such interval to end, and returns when the new one starts.
  void slowDown(Duration duration, double factor);
}
