package dev.verdigris.concurrent;

import java.util.concurrent.CountDownLatch;

/// Uninterruptible waits, for callers that must not release what another thread still uses.
public final class Threads {
  private Threads() {}

  /// Waits for a thread that is terminating. An interrupt does not end the wait; the interrupt
  /// status is restored afterwards.
  public static void join(Thread thread) {
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /// Waits for a latch that is certain to open soon. The interrupt status is restored afterwards.
  public static void await(CountDownLatch latch) {
    boolean interrupted = false;
    while (true) {
      try {
        latch.await();
        break;
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
