package dev.verdigris.live;

import java.util.concurrent.atomic.AtomicLong;

/// Counts the bytes, across all channels, that are buffered in memory because subscribers have not
/// read them yet. Thread-safe.
final class BufferedBytes {
  private final long bytesMax;
  private final AtomicLong bytes = new AtomicLong();

  BufferedBytes(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// @param delta negative when bytes are released
  void add(long delta) {
    bytes.addAndGet(delta);
  }

  /// Returns whether the limit is exceeded, in which case lagging subscribers lose their in-memory
  /// position.
  boolean isOverLimit() {
    return bytes.get() > bytesMax;
  }
}
