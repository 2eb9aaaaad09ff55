package dev.verdigris.discovery.loader;

import dev.verdigris.discovery.model.NodeLiveness;
import dev.verdigris.model.ActorId;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/// Tells the failure of other nodes from the isolation of this one. Not thread-safe.
///
/// A member is *lost* if it was declared down without having left. While more members are lost than
/// this node can reach, itself included, the more likely cause is a network partition, and the lost
/// members count as unreachable rather than failed. The same holds while nearly all of this node's
/// own probes fail, because in a large cluster it takes minutes to declare half the members down.
///
/// Only recent losses count. Otherwise hosts that crashed one by one would eventually form a
/// majority, and their instances would return.
final class OutageDetector {
  /// Losses that follow each other within this time belong to one outage.
  static final Duration QUIET_PERIOD = Duration.ofSeconds(30);

  /// An outage that has not isolated this node after this time is closed.
  static final Duration OUTAGE_MAX = Duration.ofMinutes(5);

  private final Set<ActorId> lost = new HashSet<>();
  private Set<ActorId> active = Set.of();
  private long firstLossNanos;
  private long lastLossNanos;
  private boolean isIsolated;

  /// @param nowActive the members that are alive or suspected, without this node
  /// @param down the members that are down, except for those that have left
  /// @param areProbesFailing whether the failure detector suspects this node's own connectivity
  void update(Set<ActorId> nowActive, Set<ActorId> down, boolean areProbesFailing, long nowNanos) {
    if (!isIsolated
        && (nowNanos - lastLossNanos > QUIET_PERIOD.toNanos()
            || nowNanos - firstLossNanos > OUTAGE_MAX.toNanos())) {
      lost.clear();
    }
    lost.retainAll(down);
    for (ActorId actor : active) {
      if (down.contains(actor)) {
        firstLossNanos = lost.isEmpty() ? nowNanos : firstLossNanos;
        lastLossNanos = nowNanos;
        lost.add(actor);
      }
    }
    active = nowActive;
    isIsolated =
        lost.size() > active.size() + 1
            || (areProbesFailing && !lost.isEmpty() && !active.isEmpty());
  }

  /// Stops counting an actor that is known to be gone for good.
  void forget(ActorId actor) {
    lost.remove(actor);
  }

  boolean isIsolated() {
    return isIsolated;
  }

  NodeLiveness livenessOf(ActorId actor) {
    if (active.contains(actor)) {
      return NodeLiveness.ALIVE;
    }
    return isIsolated && lost.contains(actor) ? NodeLiveness.UNREACHABLE : NodeLiveness.FAILED;
  }
}
