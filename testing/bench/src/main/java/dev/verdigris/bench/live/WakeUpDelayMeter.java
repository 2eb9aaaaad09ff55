package dev.verdigris.bench.live;

import dev.verdigris.bench.harness.Latencies;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Records how late a thread wakes from a 1 ms sleep. On a shared machine, this is a lower bound
/// for any measured latency.
final class WakeUpDelayMeter implements AutoCloseable {
  private static final long SLEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final Thread thread = Thread.ofPlatform().name("hiccups").unstarted(this::watch);
  private long[] lateNanos = new long[1 << 16];
  private int count;
  private volatile boolean stopped;

  WakeUpDelayMeter() {
    thread.start();
  }

  private void watch() {
    long before = System.nanoTime();
    while (!stopped) {
      LockSupport.parkNanos(SLEEP_NANOS);
      long now = System.nanoTime();
      if (count == lateNanos.length) {
        lateNanos = Arrays.copyOf(lateNanos, 2 * count);
      }
      lateNanos[count++] = Math.max(0, now - before - SLEEP_NANOS);
      before = now;
    }
  }

  /// Returns the wake-up delays. Valid only after [#close].
  Latencies late() {
    return new Latencies(Arrays.copyOf(lateNanos, count));
  }

  @Override
  public void close() {
    stopped = true;
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
