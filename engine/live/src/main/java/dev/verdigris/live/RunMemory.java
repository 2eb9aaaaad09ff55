package dev.verdigris.live;

import java.util.concurrent.Semaphore;

/// The heap that runs of whole queries take: one budget for all, since a heap that is used up ends
/// the process. A run that needs what others have waits for them.
///
/// Safe for any thread.
final class RunMemory {
  /// A row in a [Comparison], twice while that grows.
  static final int BYTES_PER_ROW = 80;

  private static final int UNIT_BYTES = 1024;

  private final int units;
  private final Semaphore free;

  RunMemory(long bytes) {
    this.units = Math.clamp(bytes / UNIT_BYTES, 1, Integer.MAX_VALUE);
    this.free = new Semaphore(units, true);
  }

  /// A result that cannot be compared here.
  static final class TooLarge extends RuntimeException {
    private static final long serialVersionUID = 1;

    TooLarge(long rows, long rowsMax) {
      super(
          "the result has "
              + rows
              + " rows, of which the heap of this node takes "
              + rowsMax
              + " to find out what has changed: start it with a larger one (-Xmx),"
              + " or follow less",
          null,
          false,
          false);
    }
  }

  /// Part of the memory, for as long as it is open.
  interface Taken extends AutoCloseable {
    @Override
    void close();
  }

  /// Takes what it needs to compare a result of so many rows.
  ///
  /// @throws TooLarge if there is never as much
  /// @throws InterruptedException if the node closes
  Taken take(long rows) throws InterruptedException {
    long needed = rows * BYTES_PER_ROW / UNIT_BYTES;
    if (needed > units) {
      throw new TooLarge(rows, (long) units * UNIT_BYTES / BYTES_PER_ROW);
    }
    free.acquire((int) needed);
    return () -> free.release((int) needed);
  }
}
