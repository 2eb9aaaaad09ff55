package dev.verdigris.store.concurrent;

import java.util.concurrent.CountDownLatch;

/// The end of the store's own threads.
public final class Threads {
  private Threads() {}

  /// Waits for a thread that is ending. An interrupt does not end the wait; it is kept for later.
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

  /// Waits for another thread, which is sure to come soon. An interrupt is kept for later.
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
