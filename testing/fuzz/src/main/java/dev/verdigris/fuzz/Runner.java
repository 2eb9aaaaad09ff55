package dev.verdigris.fuzz;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;

/// Passes inputs to a target, limits the time for each, and counts them.
final class Runner implements AutoCloseable {
  /// The limit for one input. It is CPU time, so that a busy machine causes no finding.
  private static final Duration CPU_TIME_MAX = Duration.ofSeconds(2);

  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  private final Target target;
  private long executions;
  private long accepted;
  private Duration cpuTime = Duration.ZERO;

  Runner(Target target) {
    this.target = target;
  }

  /// Whatever this method throws is a finding.
  void run(byte[] input) {
    long startNanos = THREADS.getCurrentThreadCpuTime();
    executions++;
    if (target.check(input)) {
      accepted++;
    }
    Duration used = Duration.ofNanos(THREADS.getCurrentThreadCpuTime() - startNanos);
    cpuTime = cpuTime.plus(used);
    if (used.compareTo(CPU_TIME_MAX) > 0) {
      throw new AssertionError("the input took " + used.toMillis() + " ms of CPU time");
    }
  }

  /// Prints the totals.
  @Override
  public void close() {
    target.close();
    System.out.println(
        "executions=" + executions + " accepted=" + accepted + " cpu_s=" + cpuTime.toSeconds());
  }
}
