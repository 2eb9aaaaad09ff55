package dev.verdigris.http.transport;

import java.util.concurrent.atomic.AtomicLong;

/// Counts the bytes, across all clients, that were passed to the transport but have not been sent
/// yet.
///
/// While the count exceeds the limit, stalled clients get a shorter timeout. Thread-safe.
public final class WriteBacklog {
  private final long bytesMax;
  private final AtomicLong bytes = new AtomicLong();

  public WriteBacklog(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// @param delta negative when bytes were sent
  void add(long delta) {
    bytes.addAndGet(delta);
  }

  boolean isFull() {
    return bytes.get() > bytesMax;
  }
}
