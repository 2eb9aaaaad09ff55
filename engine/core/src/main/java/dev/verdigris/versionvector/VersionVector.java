package dev.verdigris.versionvector;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.InvariantViolationError;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// The versions that the database contains for every actor, including the local one. Confined to
/// the writer thread.
///
/// It changes only when a durable transaction is [published][#publish], so it never claims a
/// version that is not stored.
public final class VersionVector {
  private final SortedMap<ActorId, ActorVersions> versionsByActor;

  /// The number of transactions published.
  private long generation;

  /// @param stored the versions as read from the database
  public VersionVector(SortedMap<ActorId, ActorVersions> stored) {
    versionsByActor = new TreeMap<>(stored);
  }

  /// Returns the actor's versions, or [ActorVersions#EMPTY] for an unknown actor.
  public ActorVersions get(ActorId actor) {
    return versionsByActor.getOrDefault(actor, ActorVersions.EMPTY);
  }

  /// Returns an immutable copy.
  public SortedMap<ActorId, ActorVersions> snapshot() {
    return Collections.unmodifiableSortedMap(new TreeMap<>(versionsByActor));
  }

  /// Starts recording a transaction. Of the pending vectors started from the same state, at most
  /// one can be published; the others must be discarded.
  public PendingVersionVector beginTransaction() {
    return new PendingVersionVector(this, generation);
  }

  /// Applies a pending vector whose transaction is durable.
  ///
  /// @return an immutable map of the changed actors' new versions
  /// @throws InvariantViolationError if another pending vector was published since this one was
  ///     started
  public SortedMap<ActorId, ActorVersions> publish(PendingVersionVector durable) {
    InvariantViolationError.check(
        durable.generation() == generation,
        "pending version vectors must be published in transaction order");
    generation++;
    versionsByActor.putAll(durable.changed());
    return Collections.unmodifiableSortedMap(new TreeMap<>(durable.changed()));
  }
}
