package dev.verdigris.net;

/// Makes the periodic checks of a transport's connections fall due together, so that an idle node
/// does not wake up once per peer and interval. Thread-safe.
///
/// @param originNanos the time of one tick; transports in one process should differ in it
record SampleSchedule(long originNanos) {
  /// With fewer ticks, the checks of thousands of connections would delay messages noticeably.
  static final int TICKS_PER_INTERVAL = 4;

  /// Returns the delay until the last tick that is at most `intervalNanos` away.
  long delayNanos(long nowNanos, long intervalNanos) {
    long tickNanos = Math.max(1, intervalNanos / TICKS_PER_INTERVAL);
    return intervalNanos - Math.floorMod(nowNanos + intervalNanos - originNanos, tickNanos);
  }
}
