package dev.verdigris.batching;

import java.time.Duration;

/// The rule for batching: a change waits at most once, in the first queue on its path that has
/// steady traffic. That is the writer's or a relay's queue for a peer, or the receiver's queue for
/// its database. A [TrafficMeter] judges the traffic of each.
///
/// @param delay the longest wait; zero turns batching off
/// @param steadyInterval traffic is steady if changes arrive closer together than this, on average
/// @param burst how many changes beyond that rate pass before any waits
public record BatchPolicy(Duration delay, Duration steadyInterval, int burst) {
  /// A longer wait would look like a loss, which starts a sync.
  public static final Duration DELAY_MAX = Duration.ofMillis(250);

  public static final BatchPolicy DEFAULT =
      new BatchPolicy(Duration.ofMillis(40), Duration.ofMillis(20), 10);

  public static final BatchPolicy OFF = DEFAULT.withDelay(Duration.ZERO);

  public BatchPolicy {
    if (delay.isNegative()
        || delay.compareTo(DELAY_MAX) > 0
        || !steadyInterval.isPositive()
        || burst < 1) {
      throw new IllegalArgumentException("a batching setting is out of range");
    }
  }

  public BatchPolicy withDelay(Duration other) {
    return new BatchPolicy(other, steadyInterval, burst);
  }
}
