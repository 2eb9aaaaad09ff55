package dev.verdigris.versionvector;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorRecords;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.InvariantViolationError;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The versions that the database contains for every actor, including the local one. Confined to
/// the writer thread.
///
/// It changes only when a durable transaction is [published][#publish], so it never claims a
/// version that is not stored.
public final class VersionVector {
  private volatile ActorRecords records;

  /// The records once the transaction that is being committed is published; null if there is none.
  private volatile @Nullable ActorRecords committing;

  /// The number of transactions published.
  private long generation;

  /// @param stored the versions as read from the database
  public VersionVector(SortedMap<ActorId, ActorVersions> stored) {
    records = ActorRecords.of(stored);
  }

  /// Returns the actor's versions, or [ActorVersions#EMPTY] for an unknown actor.
  public ActorVersions get(ActorId actor) {
    return records.versionsOf(actor);
  }

  /// Returns an immutable copy, in constant time. May be called on any thread.
  public SortedMap<ActorId, ActorVersions> snapshot() {
    return records.versionVector();
  }

  /// Like [#snapshot], but includes every version that another connection may already have read, because
  /// its transaction is being committed.
  public SortedMap<ActorId, ActorVersions> readable() {
    ActorRecords next = committing;
    return (next == null ? records : next).versionVector();
  }

  /// Runs `commit`, which makes the transaction durable unless it throws, and [publishes][#publish] it.
  public SortedMap<ActorId, ActorVersions> commit(PendingVersionVector pending, Runnable commit) {
    ActorRecords next = records.withAll(pending.changed());
    committing = next;
    try {
      commit.run();
      return publish(pending, next);
    } finally {
      committing = null;
    }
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
    return publish(durable, records.withAll(durable.changed()));
  }

  private SortedMap<ActorId, ActorVersions> publish(
      PendingVersionVector durable, ActorRecords next) {
    InvariantViolationError.check(
        durable.generation() == generation,
        "pending version vectors must be published in transaction order");
    generation++;
    records = next;
    return Collections.unmodifiableSortedMap(new TreeMap<>(durable.changed()));
  }
}
