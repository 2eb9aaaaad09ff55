package dev.verdigris.stability;

import java.time.Duration;

/// Configures when deletions become causally stable.
///
/// @param collectsTombstones whether this node garbage-collects tombstones; if not, it does so only
///     if the cluster has a retention
/// @param maxAbsence if there is a quorum, GC stops waiting for a member that is
///     offline for longer than this, and that member must restart as a new actor when it returns.
///     At least `slack`
/// @param slack the minimum age of a collected tombstone. It allows for writes lost in a power
///     failure, long-running syncs and state that is persisted only periodically
/// @param isClusterWide whether `maxAbsence` is also the retention of nodes that have none
public record StabilityConfig(
    boolean collectsTombstones, Duration maxAbsence, Duration slack, boolean isClusterWide) {
  public static final StabilityConfig DEFAULT =
      new StabilityConfig(false, Duration.ofDays(36_500), Duration.ofDays(1));

  public StabilityConfig {
    if (slack.toSeconds() < 2 || maxAbsence.compareTo(slack) < 0) {
      throw new IllegalArgumentException(
          "slack must be at least 2 seconds and must not exceed the maximum absence: maxAbsence="
              + maxAbsence
              + " slack="
              + slack);
    }
  }

  public StabilityConfig(boolean collectsTombstones, Duration maxAbsence, Duration slack) {
    this(collectsTombstones, maxAbsence, slack, collectsTombstones);
  }
}
