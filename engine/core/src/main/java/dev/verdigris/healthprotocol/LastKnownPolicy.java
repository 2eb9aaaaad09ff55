package dev.verdigris.healthprotocol;

import dev.verdigris.healthprotocol.OwnerStatus.Agent;
import dev.verdigris.healthprotocol.OwnerStatus.Verdict;
import dev.verdigris.time.Moment;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Decides when the instances of an owner become last known, and how long they stay so.
record LastKnownPolicy(IsolationDetector isolation, Sweep sweep, Duration unsupervisedMax) {

  /// Returns whether this node lost an owner in its own isolation, and not too long ago.
  boolean isCutOff(Owner owner, Moment now) {
    Moment deadline = deadline(owner);
    return deadline != null && deadline.isAfter(now);
  }

  /// Returns when the last known instances of an owner expire, or null if it is not cut off.
  @Nullable Moment deadline(Owner owner) {
    if (!isolation.isIsolated()) {
      return null;
    }
    Moment since =
        owner.outage == null
            ? sweep.unreachableSince(owner.actor)
            : isolation.isCutOffFrom(owner.actor) ? owner.outage.since : null;
    Duration usual = IsolationDetector.LAST_KNOWN_MAX;
    return since == null
        ? null
        : since.plus(usual.compareTo(unsupervisedMax) > 0 ? usual : unsupervisedMax);
  }

  /// Returns whether an instance stays last known instead of being left out. An isolation ends before
  /// all owners have returned, and an owner returns before its results do. Failed port tests refute
  /// nothing meanwhile, because they may date from the partition.
  ///
  /// @param isConfirmed whether a peer finds that the instance works
  boolean stays(Owner owner, String instance, boolean isConfirmed, Moment now) {
    boolean hasReturned = owner.outage != null && owner.outage.returnedAt != null;
    return isLastKnown(owner.status, instance)
        && owner.lastKnownUntil.isAfter(now)
        && (isolation.isIsolated() || isolation.isHealing() || hasReturned || isConfirmed);
  }

  /// Where peers do not probe, an isolated node keeps the lost instances as unsupervised.
  private boolean isLastKnown(OwnerStatus status, String instance) {
    Verdict verdict = status.verdictOf(instance);
    return status.agent() == Agent.UNREACHABLE
        && (verdict == Verdict.LAST_KNOWN
            || (verdict == Verdict.UNSUPERVISED && unsupervisedMax.isZero()));
  }
}
