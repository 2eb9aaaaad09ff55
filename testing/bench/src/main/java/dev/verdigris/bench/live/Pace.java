package dev.verdigris.bench.live;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Does something so many times per second, whether it keeps up or not: what is late is made up
/// for, so that a slow moment costs those who wait in it, as in life.
final class Pace {
  /// What is done, with its number from 1.
  @FunctionalInterface
  interface Step {
    void run(int number);
  }

  private Pace() {}

  /// @return how long it took, in seconds
  static double keep(int perSecond, int count, Step step) {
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
