package dev.verdigris.postgres.session;

import dev.verdigris.sqlite.NativeMemory;

/// Estimates the native memory that the calling thread has allocated and kept since [#start].
record NativeGrowth(long allocatedBytes, long pageFaults) {
  private static final long PAGE_BYTES_MAX = 64 << 10;

  static NativeGrowth start() {
    return new NativeGrowth(
        NativeMemory.allocatedBytes(), NativeMemory.pageFaults(NativeMemory.currentThread()));
  }

  /// Allocations can be measured only for the whole process, so this thread's page faults limit its
  /// share. Returns 0 where they cannot be measured.
  long bytes() {
    NativeGrowth now = start();
    return Math.max(
        0,
        Math.min(
            now.allocatedBytes - allocatedBytes, (now.pageFaults - pageFaults) * PAGE_BYTES_MAX));
  }
}
