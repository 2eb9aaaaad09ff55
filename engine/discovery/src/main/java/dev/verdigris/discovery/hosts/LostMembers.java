package dev.verdigris.discovery.hosts;

import dev.verdigris.healthprotocol.IsolationDetector;
import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.swim.MemberView;
import dev.verdigris.time.Moment;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides which members are last known, for the hosts that follow the membership alone. Not thread-safe.
final class LostMembers {
  private final IsolationDetector isolation = new IsolationDetector();
  private @Nullable Moment isolatedAt;

  void onMembership(Event event, Moment now) {
    if (event instanceof Event.MemberSuspected(var member, _)) {
      isolation.addLost(member.actor(), now);
    } else if (event instanceof Event.MemberUp(var member)) {
      isolation.removeLost(member.actor());
    } else if (event instanceof Event.MemberCleared(var member)) {
      isolation.removeLost(member.actor());
    } else if (event instanceof Event.MemberDown(var member, var reason)) {
      isolation.onDown(member.actor(), reason);
    }
  }

  void update(List<MemberView> members, Moment now) {
    int alive = (int) members.stream().filter(each -> each.liveness() == Liveness.ALIVE).count();
    if (isolation.update(alive, 0, false, now) && isolation.isIsolated()) {
      isolatedAt = now;
    }
  }

  boolean isLastKnown(ActorId member, Moment now) {
    return isolatedAt != null
        && isolatedAt.plus(IsolationDetector.LAST_KNOWN_MAX).isAfter(now)
        && (isolation.isCutOffFrom(member) || isolation.awaits(member));
  }
}
