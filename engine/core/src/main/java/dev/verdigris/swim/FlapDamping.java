package dev.verdigris.swim;

import dev.verdigris.model.ActorId;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Prevents flapping members from filling every packet. Each member has an allowance of updates
/// that may be gossiped, which refills over time. Updates beyond it are suppressed, and the
/// member's then current state is gossiped once the allowance permits.
///
/// Damping affects only gossip. The local member list always has the latest known state.
final class FlapDamping {
  private final SwimConfig.Gossiping config;

  /// At most one entry per member.
  private final Set<ActorId> suppressed = new LinkedHashSet<>();

  private long suppressedCount;

  FlapDamping(SwimConfig.Gossiping config) {
    this.config = config;
  }

  /// Spends one update from the member's allowance.
  ///
  /// @return false if the allowance is exhausted, in which case the update is suppressed
  boolean tryAdmit(Member member, Moment now) {
    if (trySpend(member, now)) {
      suppressed.remove(member.actor());
      return true;
    }
    suppressed.add(member.actor());
    suppressedCount++;
    return false;
  }

  boolean isSuppressed(ActorId actor) {
    return suppressed.contains(actor);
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

  /// Returns the suppressed members whose state may now be gossiped.
  List<Member> release(Members members, Moment now) {
    if (suppressed.isEmpty()) {
      return List.of();
    }
    var released = new ArrayList<Member>();
    suppressed.removeIf(
        actor -> {
          Member member = members.find(actor);
          if (member != null && trySpend(member, now)) {
            released.add(member);
            return true;
          }
          return member == null;
        });
    return released;
  }

  /// Returns the total number of suppressed updates.
  long suppressedCount() {
    return suppressedCount;
  }
}
