package dev.verdigris.swim;

import dev.verdigris.time.Moment;
import java.time.Duration;

/// Prevents flapping members from causing packets, and from delaying the updates about others. Each
/// member has an allowance of urgent updates, which refills over time. Updates beyond it are damped;
/// see [Dissemination].
///
/// A damped update still spreads within seconds. Service discovery needs that, because other nodes
/// probe a member's instances only once they know that it is suspected.
final class FlapDamping {
  /// How long after its last damped update a member counts as flapping.
  static final Duration FLAPPING_PERIOD = Duration.ofMinutes(2);

  private final SwimConfig.Gossiping config;
  private long dampedCount;

  FlapDamping(SwimConfig.Gossiping config) {
    this.config = config;
  }

  /// Spends one update from the member's allowance, or else marks it as [damped][Member#isDamped]. It stays
  /// damped while it is [unstable][#isUnstable], except for a return. A node that misses that leaves
  /// the member out until its next comparison.
  void recordChange(Member member, boolean isReturn, Moment now) {
    member.isDamped =
        !trySpend(member, now) || (member.isDamped && !isReturn && isUnstable(member, now));
    if (member.isDamped) {
      member.dampedAt = now;
      dampedCount++;
    }
  }

  /// Tracks the allowance as the time at which it will be full again. It is exhausted if one more
  /// update would put that time more than a complete refill away.
  private boolean trySpend(Member member, Moment now) {
    Moment refilled = member.allowanceFullAt;
    Moment from = refilled == null || now.isAfter(refilled) ? now : refilled;
    Duration maxDebt = config.flapRefillPeriod().multipliedBy(config.flapAllowance() - 1L);
    if (from.since(now).compareTo(maxDebt) > 0) {
      return false;
    }
    member.allowanceFullAt = from.plus(config.flapRefillPeriod());
    return true;
  }

  /// Returns whether the member has recently changed state more often than one crash and restart
  /// would explain. Such a member is more likely slow than dead, so confirmations of a suspicion
  /// are weak evidence.
  boolean isUnstable(Member member, Moment now) {
    Moment refilled = member.allowanceFullAt;
    return refilled != null
        && refilled
                .since(now)
                .compareTo(config.flapRefillPeriod().multipliedBy(config.unstableAbove()))
            > 0;
  }

  static boolean isFlapping(Member member, Moment now) {
    return member.dampedAt != null && member.dampedAt.plus(FLAPPING_PERIOD).isAfter(now);
  }

  /// Returns the total number of damped updates.
  long dampedCount() {
    return dampedCount;
  }
}
