package dev.verdigris.cli.agent;

import java.util.function.BiConsumer;

/// Limits the free part of the heap to a fixed size while the node is idle.
///
/// G1 keeps a percentage of the heap free, so that a busy node collects rarely. An idle node
/// allocates as little with a large heap as with a small one.
final class FreeHeapTuner {
  static final String MIN_OPTION = "MinHeapFreeRatio";
  static final String MAX_OPTION = "MaxHeapFreeRatio";

  /// About what an idle node allocates between two rare periodic collections.
  static final long IDLE_FREE_BYTES = 6 << 20;

  /// A node that allocates less than this between two polls is idle.
  static final long IDLE_ALLOCATION_BYTES = 5 << 20;

  private final int busyMinPercent;
  private final int busyMaxPercent;
  private final BiConsumer<String, Integer> setOption;
  private long previousAllocatedBytes;
  private int maxPercent;

  /// @param busyMinPercent the value of [#MIN_OPTION] with which the JVM has started
  /// @param busyMaxPercent that of [#MAX_OPTION]
  FreeHeapTuner(int busyMinPercent, int busyMaxPercent, BiConsumer<String, Integer> setOption) {
    this.busyMinPercent = busyMinPercent;
    this.busyMaxPercent = busyMaxPercent;
    this.setOption = setOption;
    maxPercent = busyMaxPercent;
  }

  /// Call this once per [PeriodicGcTuner#FREQUENT].
  ///
  /// @param allocatedBytes the total since the start of the JVM
  void poll(long usedBytes, long allocatedBytes) {
    boolean isIdle = allocatedBytes - previousAllocatedBytes < IDLE_ALLOCATION_BYTES;
    previousAllocatedBytes = allocatedBytes;
    int idlePercent = (int) Math.ceilDiv(100 * IDLE_FREE_BYTES, usedBytes + IDLE_FREE_BYTES);
    int next = isIdle ? Math.min(idlePercent, busyMaxPercent) : busyMaxPercent;
    if (next != maxPercent) {
      setOption.accept(MIN_OPTION, 0); // The JVM rejects a minimum above the maximum.
      setOption.accept(MAX_OPTION, next);
      setOption.accept(MIN_OPTION, busyMinPercent * next / busyMaxPercent);
      maxPercent = next;
    }
  }
}
