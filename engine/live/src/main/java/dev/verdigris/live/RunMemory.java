package dev.verdigris.live;

import dev.verdigris.memory.MemoryAccount;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.memory.MemoryUse;
import java.util.concurrent.locks.ReentrantLock;

/// The heap budget for full evaluations. All of them share one budget, because running out of heap
/// terminates the process. A run waits if other work holds the memory it needs.
///
/// Thread-safe.
final class RunMemory {
  /// The size of a row in a [ResultComparator], doubled to allow for array growth.
  static final int BYTES_PER_ROW = 80;

  /// A run of this size needs no reservation, so that it never waits for large work.
  private static final long FREE_BYTES = 64 << 10;

  /// How often the first waiting run checks whether memory has been released.
  private static final long POLL_MILLIS = 5;

  private final long bytesMax;
  private final MemoryAccount account;
  private final ReentrantLock queue = new ReentrantLock(true);

  RunMemory(long bytesMax) {
    this.bytesMax = bytesMax;
    this.account = MemoryPlan.PROCESS.open(MemoryUse.LIVE_RESULTS, bytesMax);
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
              + ": raise "
              + MemoryPlan.SETTING
              + " or the heap size (-Xmx), or subscribe to fewer rows",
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
    long needed = rows * BYTES_PER_ROW;
    if (needed > bytesMax) {
      throw new ResultTooLargeException(rows, bytesMax / BYTES_PER_ROW);
    }
    if (needed <= FREE_BYTES) {
      return () -> {};
    }
    queue.lockInterruptibly();
    try {
      while (!account.tryAdd(needed)) {
        Thread.sleep(POLL_MILLIS);
      }
    } finally {
      queue.unlock();
    }
    return () -> account.add(-needed);
  }
}
