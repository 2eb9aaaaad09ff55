package dev.verdigris.cli.nodes;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// Waits for a condition by polling.
public final class Waiting {
  private Waiting() {}

  /// Evaluates `condition` at the given interval until it is true.
  ///
  /// @return whether it became true within `timeout`
  /// @throws InterruptedException if the thread is interrupted while waiting
  public static boolean until(BooleanSupplier condition, Duration pause, Duration limit)
      throws InterruptedException {
    long end = System.nanoTime() + limit.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - end > 0) {
        return false;
      }
      LockSupport.parkNanos(pause.toNanos());
      if (Thread.interrupted()) {
        throw new InterruptedException("interrupted while waiting");
      }
    }
    return true;
  }
}
