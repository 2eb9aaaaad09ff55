package dev.verdigris.live;

import java.util.concurrent.atomic.AtomicLong;

/// What streams have left untaken in memory, of all channels together. For any thread.
final class BufferedBytes {
  private final long bytesMax;
  private final AtomicLong bytes = new AtomicLong();

  BufferedBytes(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// @param more below 0 if it is less
  void add(long more) {
    bytes.addAndGet(more);
  }

  /// Whether those that are behind have to give up their places in memory.
  boolean isTooMuch() {
    return bytes.get() > bytesMax;
  }
}
