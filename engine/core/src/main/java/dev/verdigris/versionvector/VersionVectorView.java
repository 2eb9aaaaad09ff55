package dev.verdigris.versionvector;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.InvariantViolationError;
import java.util.HashMap;
import java.util.SortedMap;
import java.util.TreeMap;

/// The state machine's copy of the last published version vector. It may lag slightly behind the
/// database but is never ahead of it. Confined to the event loop.
public final class VersionVectorView {
  /// A hash map, because it is queried for every changeset and rumor ID. It is iterated only
  /// through a sorted copy.
  private final HashMap<ActorId, ActorVersions> versionsByActor = new HashMap<>();

  private long revision;

  public VersionVectorView(SortedMap<ActorId, ActorVersions> published) {
    published.forEach(this::update);
  }

  public ActorVersions get(ActorId actor) {
    return versionsByActor.getOrDefault(actor, ActorVersions.EMPTY);
  }

  /// Returns a copy that contains only the known actors.
  public SortedMap<ActorId, ActorVersions> snapshot() {
    return new TreeMap<>(versionsByActor);
  }

  /// Returns the number of known actors.
  public int actorCount() {
    return versionsByActor.size();
  }

  public boolean containsActor(ActorId actor) {
    return versionsByActor.containsKey(actor);
  }

  /// Returns a counter that increases with every change.
  public long revision() {
    return revision;
  }

  /// Updates an actor's entry to what the writer published.
  ///
  /// @return whether more of the actor's versions are missing than before
  /// @throws InvariantViolationError if the head decreases
  public boolean update(ActorId actor, ActorVersions published) {
    ActorVersions before = get(actor);
    InvariantViolationError.check(
        !before.head().isAfter(published.head()), "an actor's head version must not decrease");
    if (published.equals(before)) {
      return false;
    }
    versionsByActor.put(actor, published);
    revision++;
    return missing(published) > missing(before);
  }

  private static long missing(ActorVersions actorVersions) {
    return actorVersions.gaps().count() + actorVersions.partials().size();
  }
}
