package dev.verdigris.memory;

/// The estimated memory that one component holds for one [MemoryUse]. All accounts of a use share
/// its limit, whichever node they belong to. Thread-safe.
public final class MemoryAccount implements AutoCloseable {
  private final MemoryPlan plan;
  private final MemoryUse use;
  private final long bytesMax;
  private long bytes; // guarded by `plan`
  private boolean isClosed; // guarded by `plan`

  MemoryAccount(MemoryPlan plan, MemoryUse use, long bytesMax) {
    this.bytesMax = bytesMax;
    this.plan = plan;
    this.use = use;
  }

  public long bytes() {
    synchronized (plan) {
      return bytes;
    }
  }

  /// Returns how much this account may still grow, or a negative number if it should shrink.
  public long availableBytes() {
    return Math.min(bytesMax - bytes(), plan.availableBytes(use));
  }

  /// Reserves memory before it is allocated. Shrinking always succeeds.
  ///
  /// @return false, with nothing changed, if the growth is not available
  public boolean tryAdd(long delta) {
    synchronized (plan) {
      if (delta > 0 && delta > availableBytes()) {
        return false;
      }
      add(delta);
      return true;
    }
  }

  /// Records memory that has been allocated or, if negative, freed, even beyond the limit.
  public void add(long delta) {
    synchronized (plan) {
      if (!isClosed) {
        bytes += delta;
        plan.add(use, delta);
      }
    }
  }

  /// Records the total that the component holds, even beyond the limit.
  public void set(long total) {
    synchronized (plan) {
      add(total - bytes);
    }
  }

  /// Returns all memory to the plan. Later changes are ignored.
  @Override
  public void close() {
    synchronized (plan) {
      set(0);
      isClosed = true;
    }
  }
}
