package dev.verdigris.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The unit of replication: the changes of one version of an actor, or a range of cleared versions,
/// which are versions whose changes have all been overwritten.
public sealed interface Changeset {
  ActorId actor();

  /// Returns the approximate memory use, which queue limits count.
  long estimatedBytes();

  /// A whole transaction or one chunk of it.
  ///
  /// `seqs` is the range that the chunk covers; rows in that range may be absent if they were
  /// overwritten later. Changes are ordered by sequence number, and those of one row are adjacent.
  ///
  /// @param seqs the sequence numbers that this chunk covers
  /// @param lastSeq the last sequence number of the whole transaction
  /// @param timestamp the commit time on the originating node
  /// @param context null if it is unknown, as for a version that release 0.2.0 wrote or relayed
  /// @param dependencies in a broadcast, the versions that may have overwritten cells of the chunk
  ///     before its writer read it back. Sync announces dependencies separately
  record Full(
      ActorId actor,
      DbVersion version,
      List<Change> changes,
      SeqRange seqs,
      Seq lastSeq,
      Timestamp timestamp,
      @Nullable CausalContext context,
      Dependencies dependencies)
      implements Changeset {
    /// Creates a chunk without dependencies.
    public Full(
        ActorId actor,
        DbVersion version,
        List<Change> changes,
        SeqRange seqs,
        Seq lastSeq,
        Timestamp timestamp,
        @Nullable CausalContext context) {
      this(actor, version, changes, seqs, lastSeq, timestamp, context, Dependencies.NONE);
    }

    /// Creates a chunk whose context is unknown.
    public Full(
        ActorId actor,
        DbVersion version,
        List<Change> changes,
        SeqRange seqs,
        Seq lastSeq,
        Timestamp timestamp) {
      this(actor, version, changes, seqs, lastSeq, timestamp, null);
    }

    public Full {
      changes = List.copyOf(changes);
      if (version.value() < 1 || seqs.last().isAfter(lastSeq)) {
        throw new IllegalArgumentException(
            "a changeset needs a positive version and seqs up to lastSeq: version="
                + version
                + " seqs="
                + seqs
                + " lastSeq="
                + lastSeq);
      }
    }

    /// Returns whether the chunk must not wait for a batch, because it may revoke a credential.
    public boolean isUrgent() {
      for (Change change : changes) {
        if (change.table().equals(PROTECTED_TABLE)) {
          return true;
        }
      }
      return false;
    }

    /// Returns whether the chunk has a part of a DDL statement.
    public boolean changesSchema() {
      for (Change change : changes) {
        if (change.table().equals(SCHEMA_TABLE)) {
          return true;
        }
      }
      return false;
    }

    /// Returns whether a broadcast can tell the receivers the dependencies, which follow the context.
    /// Otherwise the chunk is left to sync.
    public boolean isFitForBroadcast() {
      return dependencies.isEmpty() || context != null && dependencies.holders().isEmpty();
    }

    /// Returns whether this chunk covers the whole transaction.
    public boolean coversWholeTransaction() {
      return seqs.first().value() == 0 && seqs.last().equals(lastSeq);
    }

    /// Returns about how many bytes the chunk takes in a message, before compression.
    public long payloadBytes() {
      long bytes = FIXED_BYTES / 2;
      Seq row = null;
      for (Change change : changes) {
        bytes += change.payloadBytes();
        bytes += change.seq().equals(row) ? 0 : change.key().bytes().length;
        row = change.seq();
      }
      return bytes;
    }

    @Override
    public long estimatedBytes() {
      long bytes =
          FIXED_BYTES
              + (context == null
                  ? 0
                  : 16L * (context.entries().size() + (context.isAnnotated() ? 1 : 0)));
      for (RangeSet versions : dependencies.versions().values()) {
        bytes += FIXED_BYTES + 16L * versions.rangeCount();
      }
      for (Change change : changes) {
        bytes += change.estimatedBytes();
      }
      return bytes;
    }
  }

  /// Versions with no surviving changes, because later versions overwrote all of them.
  record Cleared(ActorId actor, VersionRange versions) implements Changeset {
    @Override
    public long estimatedBytes() {
      return FIXED_BYTES;
    }
  }

  /// The size of the actor ID, version, sequence numbers and timestamp.
  long FIXED_BYTES = 80;

  /// The table with the definitions that clients have created with DDL.
  String SCHEMA_TABLE = "__vg_schema";

  /// The table with the cluster's credentials and revocations.
  String PROTECTED_TABLE = "__vg_protected";
}
