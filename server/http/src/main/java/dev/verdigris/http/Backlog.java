package dev.verdigris.http;

import java.util.concurrent.atomic.AtomicLong;

/// The bytes that were handed to the transport and not taken yet, of all clients together.
///
/// While there are too many, a client that takes nothing is waited for less long. For any thread.
final class Backlog {
  private final long bytesMax;
  private final AtomicLong bytes = new AtomicLong();

  Backlog(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// @param more below 0 if bytes were taken
  void add(long more) {
    bytes.addAndGet(more);
  }

  boolean isFull() {
    return bytes.get() > bytesMax;
  }
}
