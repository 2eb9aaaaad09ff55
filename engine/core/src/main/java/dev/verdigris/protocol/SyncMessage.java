package dev.verdigris.protocol;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.Timestamp;
import java.util.Arrays;
import java.util.List;

/// What the two ends of a sync say to each other, in order, on one bidirectional stream.
///
/// The client opens with [Start]. The server answers [State], [Equal] or [Rejected], the first two
/// after [Holds], unless it has nothing to say there. After a state
/// the client sends any number of [Request]s; each is answered by [Changes] and one [RequestDone].
/// The client ends its half when it wants no more.
///
/// If the state offers a snapshot, the client may first send one [WantSnapshot]; it is answered by
/// [SnapshotPart]s and one [SnapshotDone].
public sealed interface SyncMessage {
  /// @param clock the sender's hybrid time, so that clocks follow each other
  /// @param digest of the sender's [SyncState]
  record Start(ActorId from, ClusterId cluster, Timestamp clock, long digest)
      implements SyncMessage {}

  /// @param snapshotBytes about how many bytes the snapshot of its database has that the server
  ///     would give; 0 if it gives none
  record State(Timestamp clock, SyncState state, long snapshotBytes) implements SyncMessage {
    public State(Timestamp clock, SyncState state) {
      this(clock, state, 0);
    }
  }

  /// How far the server knows of deletions.
  record Holds(GcWatermarks horizon) implements SyncMessage {}

  /// Our digests are the same: there is nothing to do.
  record Equal(Timestamp clock) implements SyncMessage {}

  record Rejected(Reason reason) implements SyncMessage {}

  enum Reason {
    /// As many syncs are being served as the server allows.
    BUSY,
    OTHER_CLUSTER,
    /// The server is shutting down.
    LEAVING
  }

  record Request(List<Need> needs) implements SyncMessage {
    public Request {
      needs = List.copyOf(needs);
    }
  }

  record Changes(Changeset changeset) implements SyncMessage {}

  record RequestDone() implements SyncMessage {}

  record WantSnapshot() implements SyncMessage {}

  /// The next bytes of the snapshot's file, packed; none while it is still being made. How they
  /// are packed is the drivers' affair.
  ///
  /// @param bytes owned by this value; nobody may change it
  record SnapshotPart(byte[] bytes) implements SyncMessage {
    @Override
    public boolean equals(Object other) {
      return other instanceof SnapshotPart(var theirs) && Arrays.equals(bytes, theirs);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
      return "SnapshotPart[" + bytes.length + " bytes]";
    }
  }

  /// All of the snapshot is said, which has so many bytes; 0 if there is none after all.
  record SnapshotDone(long bytes) implements SyncMessage {}
}
