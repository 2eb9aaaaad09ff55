package dev.verdigris.bench.harness;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.HashMap;

/// Measures CPU time, because wall-clock time is unreliable on a shared machine.
public final class Cpu {
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  private Cpu() {}

  /// Returns the user and system CPU time that `work` uses on this thread.
  public static long nanosOf(Runnable work) {
    long before = THREADS.getCurrentThreadCpuTime();
    work.run();
    return THREADS.getCurrentThreadCpuTime() - before;
  }

  /// Returns the CPU time of all Java threads while `work` runs. It excludes JIT compiler threads,
  /// garbage collector threads and threads that exit in the meantime.
  public static long nanosOfAllThreads(Runnable work) {
    var before = new HashMap<Long, Long>();
    for (long thread : THREADS.getAllThreadIds()) {
      before.put(thread, THREADS.getThreadCpuTime(thread));
    }
    work.run();
    long nanos = 0;
    for (long thread : THREADS.getAllThreadIds()) {
      nanos += THREADS.getThreadCpuTime(thread) - before.getOrDefault(thread, 0L);
    }
    return nanos;
  }
}
