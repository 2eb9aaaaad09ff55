package dev.verdigris.net;

/// Makes the periodic checks of a transport's connections fall due together, so that an idle node
/// does not wake up once per peer and interval. Thread-safe.
///
/// @param originNanos the time of one tick; transports in one process should differ in it
record SampleSchedule(long originNanos) {
  /// Returns the delay until the next tick, which is at most `intervalNanos` away.
  long delayNanos(long nowNanos, long intervalNanos) {
    return intervalNanos - Math.floorMod(nowNanos - originNanos, intervalNanos);
  }
}
