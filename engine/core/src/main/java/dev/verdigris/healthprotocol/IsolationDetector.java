package dev.verdigris.healthprotocol;

import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Event;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Tells the failure of other nodes from the isolation of this one.
///
/// A member is *lost* from its first suspicion until it is heard of again. While more members are
/// lost than this node can reach, itself included, the cause may be on this node's side. The same
/// holds while this node distrusts itself. A member that a [Sweep] has found unreachable counts as lost, because in a large
/// cluster it takes long to suspect half the members.
///
/// Only recent losses count. Otherwise hosts that crashed one by one would eventually form a
/// majority, and their instances would return.
public final class IsolationDetector {
  /// Losses that follow each other within this time belong to one outage.
  static final Duration QUIET_PERIOD = Duration.ofSeconds(30);

  /// An outage that has not isolated this node after this time is closed.
  static final Duration OUTAGE_MAX = Duration.ofMinutes(5);

  /// How long an isolated node returns last known instances, unless peers keep instances for longer.
  public static final Duration LAST_KNOWN_MAX = Duration.ofMinutes(10);

  /// A partition has healed when no further member has returned for this long.
  static final Duration HEALING_WAIT = Duration.ofSeconds(8);

  /// A shorter isolation was a false suspicion, which must not bring back the instances of a dead host.
  private static final Duration PARTITION_MIN = Duration.ofMillis(500);

  private final Set<ActorId> lost = new HashSet<>();

  /// The members that were still lost when the isolation ended, and have not returned.
  private final Set<ActorId> awaited = new HashSet<>();

  private boolean hasAwaitedReturned;
  private @Nullable Moment healedAt;
  private Moment firstLoss = Moment.START;
  private Moment lastLoss = Moment.START;
  private boolean isIsolated;
  private Moment isolatedAt = Moment.START;

  /// Creates a detector that has lost no member.
  public IsolationDetector() {}

  public void addLost(ActorId member, Moment now) {
    closeOldOutage(now);
    firstLoss = lost.isEmpty() ? now : firstLoss;
    lastLoss = now;
    lost.add(member);
  }

  /// Stops counting a member that has returned, or is known to be gone for good.
  public void removeLost(ActorId member) {
    hasAwaitedReturned |= awaited.remove(member);
    lost.remove(member);
  }

  /// Stops counting a member that is down on purpose.
  public void onDown(ActorId member, Event.DownReason reason) {
    if (reason == Event.DownReason.LEFT || reason == Event.DownReason.OTHER_CLUSTER) {
      removeLost(member);
    }
  }

  /// @param alive the number of other members that are alive and not suspected
  /// @param unreachable how many of those this node cannot reach
  /// @return whether [#isIsolated] has changed
  public boolean update(int alive, int unreachable, boolean distrustsSelf, Moment now) {
    closeOldOutage(now);
    boolean before = isIsolated;
    isIsolated =
        lost.size() + unreachable > alive - unreachable + 1 || (distrustsSelf && !lost.isEmpty());
    isolatedAt = before ? isolatedAt : now;
    updateHealing(!isIsolated && now.isAfter(isolatedAt.plus(PARTITION_MIN)), now);
    return isIsolated != before;
  }

  private void updateHealing(boolean hasIsolationEnded, Moment now) {
    if (hasIsolationEnded) {
      awaited.addAll(lost);
    }
    if (hasIsolationEnded || hasAwaitedReturned) {
      healedAt = now.plus(HEALING_WAIT);
      hasAwaitedReturned = false;
    } else if (healedAt != null && now.isAfter(healedAt)) {
      healedAt = null;
      awaited.clear();
    }
  }

  private void closeOldOutage(Moment now) {
    if (!isIsolated
        && (now.isAfter(lastLoss.plus(QUIET_PERIOD)) || now.isAfter(firstLoss.plus(OUTAGE_MAX)))) {
      lost.clear();
    }
  }

  public boolean isIsolated() {
    return isIsolated;
  }

  /// Returns whether an isolation has just ended. Members return one by one, so it means nothing yet
  /// that one is still missing.
  boolean isHealing() {
    return healedAt != null;
  }

  /// Returns whether a partition is healing, and the member has yet to return from it.
  public boolean awaits(ActorId member) {
    return awaited.contains(member);
  }

  /// Returns whether this node is isolated, and lost the member in that outage.
  public boolean isCutOffFrom(ActorId member) {
    return isIsolated && lost.contains(member);
  }
}
