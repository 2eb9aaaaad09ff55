package dev.verdigris.versionvector;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PartialVersion;
import dev.verdigris.model.RangeSet;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/// What the store must do with a changeset before the version vector may record it.
///
/// Only [PendingVersionVector] creates decisions. After carrying one out, the store passes
/// it to [PendingVersionVector#recordStored]; there is no other way to record another actor's
/// version.
public sealed interface ApplyDecision {
  /// The changeset contains nothing new, so there is nothing to store or record.
  record AlreadyStored() implements ApplyDecision {}

  /// A decision that requires a write.
  sealed interface ToStore extends ApplyDecision {
    ActorId actor();

    /// Returns the actor's versions when the decision was made. The decision is invalid if they
    /// have changed since.
    ActorVersions before();

    /// Returns the actor's versions once the changeset is stored.
    ActorVersions after();
  }

  /// Merge the changeset, which is a whole version.
  ///
  /// @param supersedesBuffered whether buffered chunks of the version exist and must be discarded
  record Merge(
      Changeset.Full changeset,
      boolean supersedesBuffered,
      ActorVersions before,
      ActorVersions after)
      implements ToStore {
    @Override
    public ActorId actor() {
      return changeset.actor();
    }
  }

  /// Buffer the chunk, because other chunks are still missing.
  ///
  /// @param progress the state of the version including this chunk
  record Buffer(
      Changeset.Full chunk, PartialVersion progress, ActorVersions before, ActorVersions after)
      implements ToStore {
    @Override
    public ActorId actor() {
      return chunk.actor();
    }
  }

  /// The chunk completes its version. Merge it with the version's buffered chunks in sequence
  /// order, then delete those chunks from the buffer.
  record Complete(Changeset.Full lastChunk, ActorVersions before, ActorVersions after)
      implements ToStore {
    @Override
    public ActorId actor() {
      return lastChunk.actor();
    }
  }

  /// Record cleared versions, which have no rows to store.
  ///
  /// @param versions the changeset's versions that were not already complete
  /// @param buffered those of them with buffered chunks, which must be discarded
  record Clear(
      ActorId actor,
      RangeSet versions,
      SortedSet<DbVersion> buffered,
      ActorVersions before,
      ActorVersions after)
      implements ToStore {
    public Clear {
      buffered = Collections.unmodifiableSortedSet(new TreeSet<>(buffered));
    }
  }
}
