package dev.verdigris.node.transport;

import dev.verdigris.memory.MemoryPlan;
import java.util.concurrent.Semaphore;

/// Limits how many copies of a large row a small heap holds. [QueueSizes] cannot do that, because
/// every queue of every peer and sync session accepts one message of any size. Thread-safe.
public final class LargeRowLimits {
  /// Smaller changesets are not restricted.
  private static final long LARGE_BYTES = Math.max(2L << 20, MemoryPlan.PROCESS.heapBytes() / 30);

  /// Merging a transaction of large rows holds up to five of them, and sending holds three. A smaller
  /// heap does only one or the other.
  private static final long DUPLEX_HEAP_BYTES_MIN = 128L << 20;

  private final Semaphore sending = new Semaphore(1);
  private final Semaphore receiving;

  /// @param heapBytes the node's share of the heap
  public LargeRowLimits(long heapBytes) {
    receiving = heapBytes < DUPLEX_HEAP_BYTES_MIN ? sending : new Semaphore(1);
  }

  /// Returns whether a changeset or frame of this size may travel only by sync.
  public static boolean isLarge(long bytes) {
    return bytes > LARGE_BYTES;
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
