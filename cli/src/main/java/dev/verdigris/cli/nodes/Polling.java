package dev.verdigris.cli.nodes;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// Waits for a condition by polling.
public final class Polling {
  private Polling() {}

  /// Evaluates `condition` at the given interval until it is true.
  ///
  /// @return whether it became true within `timeout`
  /// @throws InterruptedException if the thread is interrupted while waiting
  public static boolean until(BooleanSupplier condition, Duration interval, Duration timeout)
      throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadline > 0) {
        return false;
      }
      LockSupport.parkNanos(interval.toNanos());
      if (Thread.interrupted()) {
        throw new InterruptedException("interrupted while waiting");
      }
    }
    return true;
  }
}
