package dev.verdigris.node.peers;

/// Throttles the serving side of a sync session while clients are writing, so that a peer that
/// downloads gigabytes does not take their CPU time. Without client writes, the session runs at
/// full speed.
///
/// Each session may use 1/[#CPU_SHARE_DIVISOR] of the CPUs, including the time spent reading from
/// disk. The number of sessions is limited elsewhere. Not thread-safe.
final class SyncThrottle {
  /// The denominator of a session's share of the CPUs.
  static final int CPU_SHARE_DIVISOR = 8;

  /// The minimum work between pauses. Shorter pauses would only add wake-ups.
  static final long WORK_NANOS_MIN = 5_000_000;

  /// How long clients count as active after a write.
  static final long CLIENT_ACTIVE_NANOS = 1_000_000_000;

  private final int processors;
  private long workedNanos;
  private long writes = -1;
  private long lastWriteNanos;

  SyncThrottle(int processors) {
    this.processors = processors;
  }

  /// @param nanos how long the session has worked since the last call
  /// @param clientWrites the total number of client transactions so far
  /// @param now monotonic time in nanoseconds
  /// @return how long the session must pause, in nanoseconds
  long pauseAfter(long nanos, long clientWrites, long now) {
    if (clientWrites != writes) {
      lastWriteNanos = writes < 0 ? now - CLIENT_ACTIVE_NANOS : now;
      writes = clientWrites;
    }
    workedNanos += nanos;
    if (workedNanos < WORK_NANOS_MIN) {
      return 0;
    }
    long pauseNanos = Math.max(0, workedNanos * CPU_SHARE_DIVISOR / processors - workedNanos);
    workedNanos = 0;
    return now - lastWriteNanos < CLIENT_ACTIVE_NANOS ? pauseNanos : 0;
  }
}
