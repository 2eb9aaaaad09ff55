package dev.verdigris.bench.live;

import dev.verdigris.bench.scenario.Latencies;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Notes how late a thread wakes that asks for a millisecond of sleep. On a machine with other work
/// to do no latency can be better than that.
final class Hiccups implements AutoCloseable {
  private static final long SLEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final Thread thread = Thread.ofPlatform().name("hiccups").unstarted(this::watch);
  private long[] lateNanos = new long[1 << 16];
  private int count;
  private volatile boolean over;

  Hiccups() {
    thread.start();
  }

  private void watch() {
    long before = System.nanoTime();
    while (!over) {
      LockSupport.parkNanos(SLEEP_NANOS);
      long now = System.nanoTime();
      if (count == lateNanos.length) {
        lateNanos = Arrays.copyOf(lateNanos, 2 * count);
      }
      lateNanos[count++] = Math.max(0, now - before - SLEEP_NANOS);
      before = now;
    }
  }

  /// To be asked after [#close].
  Latencies late() {
    return new Latencies(Arrays.copyOf(lateNanos, count));
  }

  @Override
  public void close() {
    over = true;
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
