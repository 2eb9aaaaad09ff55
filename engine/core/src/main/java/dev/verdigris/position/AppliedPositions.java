package dev.verdigris.position;

import dev.verdigris.fork.Branch;
import dev.verdigris.fork.ForkDetector;
import dev.verdigris.model.ActorGroup;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.Position;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.VersionRange;
import dev.verdigris.versionvector.ProvisionalVersions;
import dev.verdigris.versionvector.VersionVectorView;
import java.util.Collection;
import java.util.function.Predicate;

/// Decides whether this node has applied a position.
///
/// The version numbers alone do not show that, because a fork reuses them. The node must also know
/// that the position's epoch has reached the version. It then knows the epochs of both its own
/// copy and the client's, and so whether they can differ.
///
/// Nor does a stored version count while it is [provisional][ProvisionalVersions].
record AppliedPositions(
    VersionVectorView versions,
    ProvisionalVersions provisional,
    ForkDetector forks,
    RecoveryBarriers barriers) {
  boolean contains(Position position) {
    return contains(position, barriers::hasPassed) && !mayBeLost(position);
  }

  /// Returns whether the position has contested versions, and no node is known to have reissued those of its epoch.
  private boolean mayBeLost(Position position) {
    RangeSet contested = forks.contested(position.actor());
    return !contested.isEmpty()
        && forks.epochs(position.actor()).stream()
            .filter(epoch -> epoch.id() == position.epoch())
            .anyMatch(epoch -> lacksMarker(new Branch(epoch, contested), position.version()));
  }

  private boolean lacksMarker(Branch branch, long last) {
    RangeSet needed = branch.contestedUpTo(last);
    return !needed.isEmpty()
        && branch.markedUpTo(versions.records().stream(ActorGroup.ALL))
            < needed.ranges().getLast().last();
  }

  /// Like [#contains(Position)], but waits neither for a forked writer that is down nor for a marker. That suffices for a
  /// live member which has the position itself.
  boolean containsCopiesOfLiveMembers(Position position) {
    return contains(
        position, forked -> barriers.hasPassed(forked) || barriers.awaitsOnlyWriter(forked));
  }

  private boolean contains(Position position, Predicate<ActorId> isRecovered) {
    ActorId actor = position.actor();
    long last = position.version();
    long first = firstVersion(position);
    if (first == 0 || provisional.intersects(actor, first, last)) {
      return false;
    }
    if (!versions.get(actor).contains(new Changeset.Cleared(actor, VersionRange.of(first, last)))) {
      return false; // If they are contested, no member that this node knows may have them to
      // reissue.
    }
    return !forks.contested(actor).intersects(first, last)
        || isRecovered.test(actor) && !provisional.isWaiting(); // for the reissued versions
  }

  /// Returns the first version that the position includes, or 0 if its epoch is not known to have reached it.
  private long firstVersion(Position position) {
    Collection<Epoch> epochs = forks.epochs(position.actor());
    for (Epoch epoch : epochs) {
      if (epoch.id() == position.epoch()) {
        return epoch.last() < position.version() ? 0 : Math.min(epoch.first(), position.version());
      }
    }
    for (Epoch epoch : epochs) {
      long first = epoch.firstOfRange(position);
      if (first != 0) {
        return first;
      }
    }
    boolean wasDropped =
        epochs.size() == Epoch.PER_ACTOR_MAX && position.epoch() < epochs.iterator().next().id();
    return wasDropped ? 1 : 0;
  }
}
