package dev.verdigris.batching;

import dev.verdigris.time.Moment;
import org.jspecify.annotations.Nullable;

/// Detects steady traffic in one queue, with a leaky bucket that drains one change per
/// [BatchPolicy#steadyInterval].
public final class TrafficMeter {
  /// A pause of this many intervals ends steady traffic, however heavy it was.
  private static final int PAUSE_INTERVALS = 5;

  private @Nullable Moment emptyAt;

  public TrafficMeter() {}

  /// Counts a change, and returns whether it should wait for others.
  public boolean count(BatchPolicy policy, Moment now) {
    long interval = policy.steadyInterval().toNanos();
    long level = emptyAt == null ? 0 : Math.max(0, emptyAt.nanos() - now.nanos());
    long capacity = (policy.burst() + PAUSE_INTERVALS - 1L) * interval;
    emptyAt = new Moment(now.nanos() + Math.min(level + interval, capacity));
    return level > (policy.burst() - 1L) * interval && !policy.delay().isZero();
  }
}
