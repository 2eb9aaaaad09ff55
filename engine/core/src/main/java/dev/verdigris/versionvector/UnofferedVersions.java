package dev.verdigris.versionvector;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Dependencies;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.SortedMap;

/// Measures for how long peers have not offered some missing versions. Time counts only up to the
/// latest peer state, so it does not pass on an isolated node. Confined to the event loop.
final class UnofferedVersions {
  private final VersionVectorView stored;

  /// The versions that no state has listed since `since`.
  private Dependencies versions = Dependencies.NONE;

  private Moment since = Moment.START;
  private Moment lastStateAt = Moment.START;

  UnofferedVersions(VersionVectorView stored) {
    this.stored = stored;
  }

  /// Records a peer's new state. The measurement restarts whenever one of its versions turns up.
  ///
  /// @param needed the versions to watch, unless a measurement is running
  void onPeerState(Dependencies needed, SortedMap<ActorId, ActorVersions> state, Moment now) {
    Dependencies rest = without(stored.missing(versions), state);
    if (rest.isEmpty() || !rest.equals(versions)) {
      versions =
          rest.isEmpty()
              ? without(stored.missing(Dependencies.of(needed.versions())), state)
              : rest;
      since = now;
    }
    lastStateAt = now;
  }

  /// Records an earlier state of a peer from which this node is still fetching.
  void onStillOffered(SortedMap<ActorId, ActorVersions> state) {
    versions = without(versions, state);
  }

  /// Returns whether some version has been neither stored nor offered for this long.
  boolean haveLasted(Duration duration) {
    return lastStateAt.isAfter(since)
        && lastStateAt.since(since).compareTo(duration) >= 0
        && !stored.containsAll(versions);
  }

  void clear() {
    versions = Dependencies.NONE;
  }

  private static Dependencies without(
      Dependencies versions, SortedMap<ActorId, ActorVersions> state) {
    return versions.map((actor, listed) ->
        listed.minus(state.getOrDefault(actor, ActorVersions.EMPTY).completeVersions()));
  }
}
