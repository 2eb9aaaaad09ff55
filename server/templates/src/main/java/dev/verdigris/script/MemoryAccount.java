package dev.verdigris.script;

/// The part of a [MemoryBudget] that one run of a script holds. Used by one thread at a time.
public final class MemoryAccount implements AutoCloseable {
  /// Memory up to this size needs no reservation, so a large script cannot make small ones fail.
  private static final long FREE_BYTES = 1 << 20;

  private final MemoryBudget budget;
  private long resultBytes;
  private long valueBytes;
  private long reservedBytes;

  public MemoryAccount(MemoryBudget budget) {
    this.budget = budget;
  }

  /// Accounts for query results, which are kept until the end of the run.
  ///
  /// @throws ScriptException if the budget is exhausted
  public void addResults(long bytes, Invocation call) {
    resultBytes += bytes;
    reserve(call.at());
  }

  /// Replaces the size of the script's own values and output.
  void setValueBytes(long bytes, Position at) {
    valueBytes = bytes;
    reserve(at);
  }

  private void reserve(Position at) {
    long needed = (resultBytes + valueBytes) / FREE_BYTES * FREE_BYTES;
    if (needed != reservedBytes) {
      if (!budget.tryResize(reservedBytes, needed)) {
        throw ScriptException.limitExceeded(
            at,
            "the template exceeded the memory budget of "
                + (budget.bytesMax() >> 20)
                + " MiB for templates: select fewer or smaller values, or "
                + budget.advice());
      }
      reservedBytes = needed;
    }
  }

  @Override
  public void close() {
    budget.tryResize(reservedBytes, 0);
    reservedBytes = 0;
  }
}
