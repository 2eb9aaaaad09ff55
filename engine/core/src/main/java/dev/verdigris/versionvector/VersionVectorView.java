package dev.verdigris.versionvector;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorRecords;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.model.RangeSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/// The state machine's copy of the last published version vector. It may lag slightly behind the
/// database but is never ahead of it. It also stores the epochs, so that each actor ID is in memory
/// once. Confined to the event loop.
public final class VersionVectorView {
  private ActorRecords records;

  private long revision;

  public VersionVectorView(SortedMap<ActorId, ActorVersions> published) {
    records = ActorRecords.of(published);
  }

  public ActorVersions get(ActorId actor) {
    return records.versionsOf(actor);
  }

  /// Returns a copy that contains only the known actors.
  public SortedMap<ActorId, ActorVersions> snapshot() {
    return records.versionVector();
  }

  public ActorRecords records() {
    return records;
  }

  /// @param epochs in ID order
  public void setEpochs(ActorId actor, List<Epoch> epochs) {
    records = records.withEpochs(actor, epochs);
  }

  /// Returns a counter that increases with every change of the versions.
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
    records = records.withVersions(actor, published);
    revision++;
    return missing(published) > missing(before);
  }

  private static long missing(ActorVersions actorVersions) {
    return actorVersions.gaps().count() + actorVersions.partials().size();
  }

  /// Removes the stored versions from `needed`.
  Dependencies missing(Dependencies needed) {
    return needed.map((actor, versions) -> versions.minus(get(actor).completeVersions()));
  }

  /// Returns whether every version that `needed` lists is stored.
  boolean containsAll(Dependencies needed) {
    for (Map.Entry<ActorId, RangeSet> entry : needed.versions().entrySet()) {
      if (!get(entry.getKey()).completeVersions().containsAll(entry.getValue())) {
        return false;
      }
    }
    return true;
  }
}
