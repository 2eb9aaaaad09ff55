package dev.verdigris.fork;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorRecord;
import dev.verdigris.model.Epoch;

/// The transactions that one epoch of a forked actor has written, from its first up to `last`.
///
/// A node that has reissued them publishes a *marker*: an empty version of the reissuing actor, in an
/// epoch whose ID names the branch. Without one, the branch may be lost, although its numbers are stored.
public record Branch(ActorId actor, long epoch, long last) {
  /// Returns the epoch that makes a version the marker of this branch.
  Epoch marker(ActorId reissuer, long version) {
    return new Epoch(reissuer, markerId(), version, version);
  }

  long markerId() {
    return Epoch.markerId(epoch, last);
  }

  /// Returns whether an actor has a marker that covers this branch, and is stored up to that marker.
  public boolean isMarkedBy(ActorRecord other) {
    return !other.actor().equals(actor)
        && other.epochs().stream()
            .anyMatch(marker ->
                marker.extendsMarker(markerId())
                    && other.versions().completeVersions().containsAll(1, marker.last()));
  }
}
