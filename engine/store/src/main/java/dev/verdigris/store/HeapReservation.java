package dev.verdigris.store;

/// The estimated memory that one holder, such as a session, keeps outside a running SQLite
/// statement. It counts against [StatementRegistry#heapBytesMax]. Not thread-safe.
public final class HeapReservation {
  /// This much is not counted, so that small holders keep working while large ones fill the budget.
  private static final long FREE_BYTES = 256 << 10;

  private final StatementRegistry registry;
  private long chargedBytes;

  public HeapReservation(StatementRegistry registry) {
    this.registry = registry;
  }

  /// Reserves memory before it is allocated.
  ///
  /// @return false, with nothing changed, if the growth does not fit into the budget
  public boolean tryResize(long bytes) {
    long next = Math.max(0, bytes - FREE_BYTES);
    if (next != chargedBytes && !registry.tryResizeHeap(chargedBytes, next)) {
      return false;
    }
    chargedBytes = next;
    return true;
  }

  /// Records memory that has already been allocated or freed, even if it exceeds the budget.
  public void resize(long bytes) {
    long next = Math.max(0, bytes - FREE_BYTES);
    if (next != chargedBytes) {
      registry.addHeap(next - chargedBytes);
      chargedBytes = next;
    }
  }

  /// Returns how much this holder may still allocate, or a negative number if it must shrink.
  public long availableBytes() {
    long unreserved = registry.unreservedHeapBytes();
    return chargedBytes > 0 ? unreserved : FREE_BYTES + Math.max(0, unreserved);
  }

  /// Returns the error message for work that does not fit.
  ///
  /// @param subject what needed the memory, as the subject of a sentence
  public String describeShortage(String subject, String advice) {
    return subject
        + " exceeded the memory budget of "
        + (registry.heapBytesMax() >> 20)
        + " MiB that sessions, functions and templates share: "
        + advice
        + ", or raise limits.memory_mib and the heap size";
  }
}
