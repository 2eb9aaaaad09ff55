package dev.verdigris.node.status;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Reads a value from a part of the node that may have stalled, without stalling the caller. At most
/// one reading is in progress, on a virtual thread. Thread-safe.
public final class Sampler<T> {
  /// How long callers wait for a reading, counted from its start, before they get the previous one.
  private static final Duration WAIT_MAX = Duration.ofSeconds(1);

  private static final System.Logger LOG = System.getLogger(Sampler.class.getName());

  private final Callable<T> source;
  private volatile T last;
  private @Nullable Reading current; // guarded by this

  /// @param number counts the readings
  private record Reading(long number, long startedNanos, CountDownLatch done) {}

  /// @param source may block; if it fails, the previous value remains
  public Sampler(Callable<T> source, T initial) {
    this.source = source;
    this.last = initial;
  }

  /// Returns a new value or, if that takes more than a second, the previous one.
  public T get() throws InterruptedException {
    Reading reading = reading();
    long remaining = reading.startedNanos() + WAIT_MAX.toNanos() - System.nanoTime();
    var _ = reading.done().await(remaining, TimeUnit.NANOSECONDS);
    return last;
  }

  /// Starts a reading unless one is in progress.
  ///
  /// @return a number that identifies the reading, and so repeats while it has not finished
  public long refresh() {
    return reading().number();
  }

  private synchronized Reading reading() {
    Reading previous = current;
    if (previous != null && previous.done().getCount() > 0) {
      return previous;
    }
    var next =
        new Reading(
            previous == null ? 1 : previous.number() + 1, System.nanoTime(), new CountDownLatch(1));
    current = next;
    Thread.ofVirtual().name("sampler").start(() -> read(next));
    return next;
  }

  private void read(Reading reading) {
    try {
      last = source.call();
    } catch (Exception failure) { // the node is stopping, or its database is corrupt
      LOG.log(System.Logger.Level.DEBUG, "cannot sample a statistic", failure);
    } finally {
      reading.done().countDown();
    }
  }
}
