package dev.verdigris.time;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Detects that this process may be a copy of a running one, as in a virtual machine that was
/// resumed from a snapshot of its memory. Such a process sees its wall clock jump, either at once
/// or when the clock is corrected. An ordinary pause looks the same. Thread-safe.
///
/// It reads the wall clock, because the monotonic clock of a copy may continue without a gap. Code that
/// must ignore a corrected clock, such as a timeout, cannot use it.
public final class PauseDetector {
  /// The longest interval at which [#tick] must be called.
  public static final Duration TICK_PERIOD = Duration.ofSeconds(1);

  /// The largest difference between two readings of the clock that is not a pause.
  public static final Duration GAP_MAX = Duration.ofSeconds(3);

  private final WallClock wall;
  private @Nullable LongSupplier entropy;
  private long lastUnixNanos;
  private long token;

  PauseDetector(WallClock wall) {
    this.wall = wall;
  }

  /// Starts the detection. The caller must then [#tick].
  ///
  /// @param source random numbers that do not follow from the memory of this process
  public synchronized void start(LongSupplier source) {
    entropy = source;
    lastUnixNanos = wall.unixNanos();
  }

  /// Reads the clock.
  ///
  /// @return a random number that changes with each pause, or 0 before the first
  public synchronized long tick() {
    if (entropy != null) {
      long now = wall.unixNanos();
      if (Math.abs(now - lastUnixNanos) > GAP_MAX.toNanos()) {
        token = entropy.getAsLong() ^ now; // a kernel that was copied too may repeat its numbers
      }
      lastUnixNanos = now;
    }
    return token;
  }

  /// Returns whether any [#tick] has found a pause.
  public synchronized boolean hasPaused() {
    return token != 0;
  }
}
