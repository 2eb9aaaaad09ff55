package dev.verdigris.healthprotocol;

import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Event;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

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

  private final Set<ActorId> lost = new HashSet<>();
  private Moment firstLoss = Moment.START;
  private Moment lastLoss = Moment.START;
  private boolean isIsolated;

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
    lost.remove(member);
  }

  /// Stops counting a member that is down on purpose.
  public void onDown(ActorId member, Event.DownReason reason) {
    if (reason == Event.DownReason.LEFT || reason == Event.DownReason.OTHER_CLUSTER) {
      lost.remove(member);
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
    return isIsolated != before;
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

  /// Returns whether this node is isolated, and lost the member in that outage.
  public boolean isCutOffFrom(ActorId member) {
    return isIsolated && lost.contains(member);
  }
}
