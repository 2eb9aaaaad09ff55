package dev.verdigris.live;

import java.util.concurrent.Semaphore;

/// The heap budget for full evaluations. All of them share one budget, because running out of heap
/// terminates the process. A run waits if other runs hold the memory it needs.
///
/// Thread-safe.
final class RunMemory {
  /// The size of a row in a [ResultComparator], doubled to allow for array growth.
  static final int BYTES_PER_ROW = 80;

  private static final int UNIT_BYTES = 1024;

  private final int units;
  private final Semaphore free;

  RunMemory(long bytes) {
    this.units = Math.clamp(bytes / UNIT_BYTES, 1, Integer.MAX_VALUE);
    this.free = new Semaphore(units, true);
  }

  /// Thrown when a result is too large to be compared within the budget.
  static final class ResultTooLargeException extends RuntimeException {
    private static final long serialVersionUID = 1;

    ResultTooLargeException(long rows, long rowsMax) {
      super(
          "the result has "
              + rows
              + " rows, but this node's heap can compare at most "
              + rowsMax
              + ": increase the heap size (-Xmx), or subscribe to fewer rows",
          null,
          false,
          false);
    }
  }

  /// Memory that is reserved until this is closed.
  interface Reservation extends AutoCloseable {
    @Override
    void close();
  }

  /// Reserves the memory needed to compare a result with the given number of rows, waiting if
  /// necessary.
  ///
  /// @throws ResultTooLargeException if the result exceeds the whole budget
  /// @throws InterruptedException if the node is shutting down
  Reservation reserve(long rows) throws InterruptedException {
    long needed = rows * BYTES_PER_ROW / UNIT_BYTES;
    if (needed > units) {
      throw new ResultTooLargeException(rows, (long) units * UNIT_BYTES / BYTES_PER_ROW);
    }
    free.acquire((int) needed);
    return () -> free.release((int) needed);
  }
}
