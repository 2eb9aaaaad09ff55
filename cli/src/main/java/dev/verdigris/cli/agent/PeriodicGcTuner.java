package dev.verdigris.cli.agent;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.ThreadMXBean;
import com.sun.management.VMOption;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.function.Consumer;

/// Turns G1's periodic collections on once the node has started, and makes them rare while the heap
/// size is stable. An interval in the JVM's options is the operator's choice, and is left alone.
///
/// They return memory after a load, which takes several in a row. Once the heap has shrunk, they
/// only pause the node and mark the same objects again. During a slow start, they would shrink the
/// heap that the start is about to fill.
final class PeriodicGcTuner {
  private static final String OPTION = "G1PeriodicGCInterval";

  static final Duration FREQUENT = Duration.ofSeconds(5);

  private static final Duration START_DELAY = Duration.ofSeconds(3);

  static final Duration RARE = Duration.ofSeconds(30);

  /// The heap is stable after this many polls, which cover two complete cycles of collections.
  static final int STABLE_POLLS = 12;

  /// The heap moves by a region or two even when the node is idle.
  private static final long TOLERANCE_BYTES = 4 << 20;

  private final Consumer<Duration> setInterval;
  private long referenceBytes;
  private int stablePolls;

  PeriodicGcTuner(Consumer<Duration> setInterval) {
    this.setInterval = setInterval;
  }

  /// Tunes this JVM until it exits, also with a [FreeHeapTuner].
  static void start() {
    Thread.ofVirtual().name("periodic-gc-tuner").start(PeriodicGcTuner::run);
  }

  private static void run() {
    try {
      Thread.sleep(START_DELAY); // The management classes would slow the node's start.
      var jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
      if (jvm == null || jvm.getVMOption(OPTION).getOrigin() != VMOption.Origin.DEFAULT) {
        return;
      }
      jvm.setVMOption(OPTION, millis(FREQUENT));
      var tuner = new PeriodicGcTuner(interval -> jvm.setVMOption(OPTION, millis(interval)));
      var freeHeap =
          new FreeHeapTuner(
              Integer.parseInt(jvm.getVMOption(FreeHeapTuner.MIN_OPTION).getValue()),
              Integer.parseInt(jvm.getVMOption(FreeHeapTuner.MAX_OPTION).getValue()),
              (option, percent) -> jvm.setVMOption(option, percent.toString()));
      var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
      Runtime heap = Runtime.getRuntime();
      while (true) {
        tuner.poll(heap.totalMemory());
        freeHeap.poll(
            heap.totalMemory() - heap.freeMemory(), threads.getTotalThreadAllocatedBytes());
        Thread.sleep(FREQUENT);
      }
    } catch (InterruptedException | IllegalArgumentException _) {
      // This JVM has no such option, or is exiting.
    }
  }

  private static String millis(Duration interval) {
    return Long.toString(interval.toMillis());
  }

  /// Call this once per [#FREQUENT] with the committed size of the heap.
  void poll(long heapBytes) {
    if (Math.abs(heapBytes - referenceBytes) > TOLERANCE_BYTES) {
      if (stablePolls == STABLE_POLLS) {
        setInterval.accept(FREQUENT);
      }
      referenceBytes = heapBytes;
      stablePolls = 0;
    } else if (stablePolls < STABLE_POLLS && ++stablePolls == STABLE_POLLS) {
      setInterval.accept(RARE);
    }
  }
}
