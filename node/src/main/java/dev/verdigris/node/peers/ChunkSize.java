package dev.verdigris.node.peers;

/// Adapts the chunk size for large transactions within one sync session to about what the peer
/// receives in 100 ms. A fast peer gets few messages, and on a slow link little is lost if the
/// session is aborted. Not thread-safe.
final class ChunkSize {
  static final int BYTES_MIN = 1024;
  static final int INITIAL_BYTES = 8 * 1024;
  static final int BYTES_MAX = 64 * 1024;
  private static final long TARGET_NANOS = 100_000_000;

  private int bytes = INITIAL_BYTES;

  int bytes() {
    return bytes;
  }

  /// @param nanos how long writing one chunk to the stream blocked
  void recordWriteTime(long nanos) {
    if (nanos > 2 * TARGET_NANOS) {
      bytes = Math.max(BYTES_MIN, bytes / 2);
    } else if (nanos < TARGET_NANOS / 2) {
      bytes = Math.min(BYTES_MAX, bytes * 2);
    }
  }
}
