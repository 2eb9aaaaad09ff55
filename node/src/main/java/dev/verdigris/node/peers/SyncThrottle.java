package dev.verdigris.node.peers;

/// Holds a sync that we serve back while clients write here, so that a peer that takes over
/// gigabytes does not cost them the processor. While nobody writes it goes as fast as it can.
///
/// Each session may take [#SHARE] of the processors, reading from the disk included; the number of
/// sessions is bounded elsewhere. For one thread.
final class SyncThrottle {
  /// One part of so many.
  static final int SHARE = 8;

  /// Shorter pauses than follow from this would only cost wake-ups.
  static final long WORK_NANOS_MIN = 5_000_000;

  /// How long after a write clients count as writing.
  static final long WRITES_LAST_NANOS = 1_000_000_000;

  private final int processors;
  private long worked;
  private long writes = -1;
  private long wroteAt;

  SyncThrottle(int processors) {
    this.processors = processors;
  }

  /// @param nanos for which the session has worked since the last call
  /// @param clientWrites how many transactions clients have made so far
  /// @param now monotonic, in nanoseconds
  /// @return for how long it has to do nothing, in nanoseconds
  long pauseAfter(long nanos, long clientWrites, long now) {
    if (clientWrites != writes) {
      wroteAt = writes < 0 ? now - WRITES_LAST_NANOS : now;
      writes = clientWrites;
    }
    worked += nanos;
    if (worked < WORK_NANOS_MIN) {
      return 0;
    }
    long rest = Math.max(0, worked * SHARE / processors - worked);
    worked = 0;
    return now - wroteAt < WRITES_LAST_NANOS ? rest : 0;
  }
}
