package dev.verdigris.fork;

import static dev.verdigris.hash.SplitMix64.mix;

import dev.verdigris.model.ActorRecord;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.RangeSet;
import java.util.stream.Stream;

/// The transactions that one epoch of a forked actor has written.
///
/// A node that has reissued the contested ones publishes a *marker*: an epoch of the reissuing actor whose
/// ID names them. Without a marker they may be lost, although their numbers are stored.
///
/// @param contested the contested versions of the actor
public record Branch(Epoch epoch, RangeSet contested) {
  /// Returns the contested versions of this branch up to `last`.
  public RangeSet contestedUpTo(long last) {
    return last < epoch.first()
        ? RangeSet.EMPTY
        : contested.intersect(RangeSet.of(epoch.first(), last));
  }

  /// Returns the ID of the marker for the contested versions up to `last`. It has a hash of them, so that
  /// the marker becomes invalid if another fork contests a version which it has not reissued.
  public long markerId(long last) {
    long upTo = Math.min(last, Epoch.SECONDS_MAX);
    long hash = mix(epoch.id());
    for (RangeSet.Range range : contestedUpTo(upTo).ranges()) {
      hash = mix(mix(hash, range.first()), range.last());
    }
    return Epoch.rangeId(hash, upTo);
  }

  /// Returns the last version that a marker among these actors covers, or 0. A marker counts only if all
  /// versions of its actor up to it are stored.
  public long markedUpTo(Stream<ActorRecord> actors) {
    long last =
        actors
            .flatMap(actor -> actor.epochs().stream().filter(each -> isStoredMarker(each, actor)))
            .mapToLong(Epoch::startSeconds)
            .max()
            .orElse(0);
    return last == Epoch.SECONDS_MAX ? epoch.last() : last;
  }

  private boolean isStoredMarker(Epoch candidate, ActorRecord actor) {
    return candidate.startSeconds() <= epoch.last()
        && candidate.id() == markerId(candidate.startSeconds())
        && actor.versions().completeVersions().containsAll(1, candidate.last());
  }
}
