package dev.verdigris.node.peers;

/// How large the chunks of large transactions are that we serve in one sync: about what the peer
/// takes in a tenth of a second. A fast one gets few messages; on a slow link little is lost when
/// the sync breaks off. For one thread.
final class ChunkSize {
  static final int BYTES_MIN = 1024;
  static final int BYTES_AT_START = 8 * 1024;
  static final int BYTES_MAX = 64 * 1024;
  private static final long NANOS = 100_000_000;

  private int bytes = BYTES_AT_START;

  int bytes() {
    return bytes;
  }

  /// @param nanos for how long the peer's end of the stream made us wait with a chunk
  void took(long nanos) {
    if (nanos > 2 * NANOS) {
      bytes = Math.max(BYTES_MIN, bytes / 2);
    } else if (nanos < NANOS / 2) {
      bytes = Math.min(BYTES_MAX, bytes * 2);
    }
  }
}
