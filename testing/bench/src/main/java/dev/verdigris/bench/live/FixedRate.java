package dev.verdigris.bench.live;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Runs a step at a fixed rate. After a stall, overdue steps run immediately, so the stall delays
/// the queued work as it would in production.
final class FixedRate {
  /// One step, numbered from 1.
  @FunctionalInterface
  interface Step {
    void run(int number);
  }

  private FixedRate() {}

  /// Runs `count` steps and returns the elapsed time in seconds.
  static double run(int perSecond, int count, Step step) {
    long start = System.nanoTime();
    long between = TimeUnit.SECONDS.toNanos(1) / perSecond;
    for (int i = 1; i <= count; i++) {
      long due = start + i * between;
      for (long early = due - System.nanoTime(); early > 0; early = due - System.nanoTime()) {
        LockSupport.parkNanos(early);
      }
      step.run(i);
    }
    return (System.nanoTime() - start) / 1e9;
  }
}
