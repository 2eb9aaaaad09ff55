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
  static final long IDLE_FREE_BYTES = 4 << 20;

  /// A node is busy once it has allocated this much in each of two successive polls. One such poll
  /// can be due to a periodic task, such as the comparison with a peer.
  static final long BUSY_ALLOCATION_BYTES = 5 << 20;

  private final int busyMinPercent;
  private final int busyMaxPercent;
  private final BiConsumer<String, Integer> setOption;
  private long previousAllocatedBytes;
  private boolean hasAllocatedMuch = true;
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
    boolean allocatesMuch = allocatedBytes - previousAllocatedBytes >= BUSY_ALLOCATION_BYTES;
    boolean isBusy = allocatesMuch && hasAllocatedMuch;
    hasAllocatedMuch = allocatesMuch;
    previousAllocatedBytes = allocatedBytes;
    int idlePercent = (int) Math.ceilDiv(100 * IDLE_FREE_BYTES, usedBytes + IDLE_FREE_BYTES);
    int next = isBusy ? busyMaxPercent : Math.min(idlePercent, busyMaxPercent);
    if (next != maxPercent) {
      setOption.accept(MIN_OPTION, 0); // The JVM rejects a minimum above the maximum.
      setOption.accept(MAX_OPTION, next);
      setOption.accept(MIN_OPTION, busyMinPercent * next / busyMaxPercent);
      maxPercent = next;
    }
  }
}
