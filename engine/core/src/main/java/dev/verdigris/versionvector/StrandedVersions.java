package dev.verdigris.versionvector;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.ProvisionalState;
import dev.verdigris.model.RangeSet;
import java.util.TreeSet;
import java.util.function.Function;

/// The provisional versions whose dependencies may be lost. Time does not release them. Either the
/// dependencies arrive after all, or this node repairs its rows from a peer on which the versions are
/// not provisional. Confined to the event loop. See `docs/design/sync.md#stranded-versions`.
final class StrandedVersions {
  private final ActorId self;
  private final VersionVectorView stored;

  /// Includes the missing dependencies. While it has holders, every version is stranded.
  private Dependencies versions = Dependencies.NONE;

  /// What the running repair releases if it succeeds; empty if none is running.
  private Dependencies repairing = Dependencies.NONE;

  StrandedVersions(ActorId self, VersionVectorView stored) {
    this.self = self;
    this.stored = stored;
  }

  Dependencies versions() {
    return versions;
  }

  boolean isRepairing() {
    return !repairing.isEmpty();
  }

  void add(Dependencies more) {
    versions = versions.plus(more).limited(self);
  }

  /// Releases all versions if no dependency is missing any more.
  void releaseIfStored() {
    if (!versions.isEmpty() && versions.holders().isEmpty() && stored.containsAll(versions)) {
      versions = Dependencies.NONE;
    }
  }

  /// Begins a repair if the peer's rows can release a version, and sync with it cannot.
  ///
  /// @param offered returns the versions of an actor that the peer has stored
  /// @return whether a repair has begun
  boolean beginRepair(ActorId peer, Function<ActorId, RangeSet> offered, ProvisionalState onPeer) {
    if (versions.isEmpty() || isRepairing()) {
      return false;
    }
    Dependencies shared =
        versions.map((actor, listed) -> {
          RangeSet common = listed.intersect(offered.apply(actor));
          // Sync never delivers this node's own versions.
          return actor.equals(self)
              ? common.intersect(stored.get(self).completeVersions())
              : common;
        });
    if (stored.containsAll(shared)) {
      repairing = shared.map((actor, listed) -> onPeer.settledOn(peer, actor, listed));
    }
    return isRepairing();
  }

  /// Ends the repair, and returns the listed versions that it has released.
  Dependencies endRepair(boolean succeeded) {
    Dependencies released = succeeded ? repairing : Dependencies.NONE;
    repairing = Dependencies.NONE;
    var holders = new TreeSet<>(versions.holders());
    holders.removeAll(released.holders());
    versions = new Dependencies(versions.minus(released).versions(), holders);
    return Dependencies.of(released.versions());
  }
}
