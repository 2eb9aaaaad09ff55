package dev.verdigris.versionvector;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.InvariantViolation;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// What the database holds of every actor, ourselves included. Not thread-safe; the writer's.
///
/// It changes only by [#publish]ing a draft whose transaction is durable, so it never claims what
/// is not stored.
public final class VersionVector {
  private final SortedMap<ActorId, ActorVersions> books;

  /// Counts the drafts published.
  private long generation;

  /// @param stored as read from the database
  public VersionVector(SortedMap<ActorId, ActorVersions> stored) {
    books = new TreeMap<>(stored);
  }

  /// [ActorVersions#EMPTY] for an actor never heard of.
  public ActorVersions get(ActorId actor) {
    return books.getOrDefault(actor, ActorVersions.EMPTY);
  }

  /// An immutable copy.
  public SortedMap<ActorId, ActorVersions> snapshot() {
    return Collections.unmodifiableSortedMap(new TreeMap<>(books));
  }

  /// Begins to record a transaction. Any number of drafts may be dropped; one can be published.
  public PendingVersionVector draft() {
    return new PendingVersionVector(this, generation);
  }

  /// Makes a draft whose transaction is durable the book.
  ///
  /// @return the new books of the actors that moved, immutable
  /// @throws InvariantViolation if another draft was published since this one began
  public SortedMap<ActorId, ActorVersions> publish(PendingVersionVector durable) {
    InvariantViolation.check(
        durable.generation() == generation,
        "drafts are published in the order of their transactions");
    generation++;
    books.putAll(durable.moved());
    return Collections.unmodifiableSortedMap(new TreeMap<>(durable.moved()));
  }
}
