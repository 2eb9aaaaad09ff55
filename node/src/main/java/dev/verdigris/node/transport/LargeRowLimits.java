package dev.verdigris.node.transport;

import dev.verdigris.memory.MemoryPlan;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;

/// Limits how many copies of a large row a small heap holds. [QueueSizes] cannot do that, because
/// every queue of every peer and sync session accepts one message of any size. Thread-safe.
public final class LargeRowLimits {
  /// Smaller changesets are not restricted.
  private static final long LARGE_BYTES = Math.max(2L << 20, MemoryPlan.PROCESS.heapBytes() / 30);

  /// Merging a transaction of large rows holds up to five of them, and sending holds three. A smaller
  /// heap does only one or the other.
  private static final long DUPLEX_HEAP_BYTES_MIN = MemoryPlan.FULL_HEAP_BYTES;

  /// The largest row that a small node holds: 3 MiB, and some space for its key and other columns.
  public static final int SMALL_NODE_ROW_BYTES = (3 << 20) + (64 << 10);

  /// A changeset also has the rows in front of the large one, and metadata for each column.
  private static final int SMALL_NODE_FRAME_BYTES = SMALL_NODE_ROW_BYTES + (512 << 10);

  private final boolean isSmall;
  private final LongAdder skipped = new LongAdder();
  private final Semaphore sending = new Semaphore(1);
  private final Semaphore receiving;

  /// @param heapBytes the node's share of the heap
  public LargeRowLimits(long heapBytes) {
    this(heapBytes, !MemoryPlan.PROCESS.holdsLargestRows());
  }

  /// @param isSmall whether the node holds only rows up to [#SMALL_NODE_ROW_BYTES]
  public LargeRowLimits(long heapBytes, boolean isSmall) {
    this.isSmall = isSmall;
    receiving = heapBytes < DUPLEX_HEAP_BYTES_MIN ? sending : new Semaphore(1);
  }

  /// Returns whether a changeset or frame of this size may travel only by sync.
  public static boolean isLarge(long bytes) {
    return bytes > LARGE_BYTES;
  }

  public boolean isSmall() {
    return isSmall;
  }

  /// Returns whether this node can hold a changeset frame of this size, and counts it if not. The
  /// version stays missing, so a later sync requests it again.
  public boolean canHold(long frameBytes) {
    if (isSmall && frameBytes > SMALL_NODE_FRAME_BYTES) {
      skipped.increment();
      return false;
    }
    return true;
  }

  /// Returns how many frames this node could not hold.
  public long skipped() {
    return skipped.sum();
  }

  /// Returns whether large rows are being sent or received.
  public boolean isBusy() {
    return sending.availablePermits() == 0 || receiving.availablePermits() == 0;
  }

  public Transfer startSending() {
    return new Transfer(sending);
  }

  public Transfer startReceiving() {
    return new Transfer(receiving);
  }

  /// One direction of a session. It holds that direction's only permit from its first large
  /// message until it is closed.
  public static final class Transfer implements AutoCloseable {
    private final Semaphore permit;
    private boolean hasPermit;
    private boolean closed;

    private Transfer(Semaphore permit) {
      this.permit = permit;
    }

    /// Returns false if the session must end. A later session repeats its requests.
    public synchronized boolean admit(long bytes) {
      if (!isLarge(bytes)) {
        return true;
      }
      hasPermit = hasPermit || (!closed && permit.tryAcquire());
      return hasPermit;
    }

    @Override
    public synchronized void close() {
      closed = true;
      if (hasPermit) {
        hasPermit = false;
        permit.release();
      }
    }
  }
}
