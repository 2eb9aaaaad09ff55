package dev.verdigris.stability;

import java.time.Duration;

/// When deletions are stable.
///
/// @param forgets whether this node forgets deletions; others do as they are told
/// @param absence a member that is away for longer is not waited for, if more than half of all are
///     present, and must begin anew when it comes back. Not below `slack`
/// @param slack no deletion is forgotten earlier. Makes up for what a disk loses with the power,
///     for syncs that take long, and for what is written down only now and then
public record StabilityConfig(boolean forgets, Duration absence, Duration slack) {
  public static final StabilityConfig DEFAULT =
      new StabilityConfig(false, Duration.ofDays(36_500), Duration.ofDays(1));

  public StabilityConfig {
    if (slack.toSeconds() < 2 || absence.compareTo(slack) < 0) {
      throw new IllegalArgumentException("absence " + absence + ", slack " + slack);
    }
  }
}
