package dev.verdigris.bench.harness;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;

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
}
