package dev.verdigris.component.sockets;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Detects that the whole process has not run for a while, as on a host that swaps. Its sockets may
/// then contain requests whose clients have timed out. Thread-safe.
///
/// Unlike the hybrid clock's `PauseDetector`, it uses monotonic time, because setting the clock delays
/// no request. It also takes no lock, because listeners call it while they serve requests.
public final class FreezeDetector {
  /// The interval at which one thread must call [#tick].
  public static final Duration PERIOD = Duration.ofSeconds(1);

  private static final long GAP_NANOS_MAX = Duration.ofMillis(1_500).toNanos();

  /// The number of ticks after a pause within which the listeners read what has arrived during it.
  private static final int RECOVERY_TICKS = 3;

  private record Tick(long nanos, int recoveryTicksLeft) {}

  private volatile @Nullable Tick last;

  public void tick(long nowNanos) {
    Tick previous = last;
    int left = 0;
    if (previous != null) {
      left = isOverdue(previous, nowNanos) ? RECOVERY_TICKS : previous.recoveryTicksLeft() - 1;
    }
    last = new Tick(nowNanos, Math.max(0, left));
  }

  /// Returns whether a pause has just ended, even if the caller has resumed before the next tick.
  public boolean hasJustResumed(long nowNanos) {
    Tick tick = last;
    return tick != null && (tick.recoveryTicksLeft() > 0 || isOverdue(tick, nowNanos));
  }

  private static boolean isOverdue(Tick previous, long nowNanos) {
    return nowNanos - previous.nanos() > GAP_NANOS_MAX;
  }
}
