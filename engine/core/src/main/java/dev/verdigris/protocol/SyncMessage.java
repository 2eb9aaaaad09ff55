package dev.verdigris.protocol;

import dev.verdigris.model.ActorGroup;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.ProvisionalState;
import dev.verdigris.model.Timestamp;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The messages of a sync session, exchanged in order on one bidirectional stream.
///
/// The client sends [Start]. The server responds with [State], [Equal] or [Rejected].
/// After a [State], the client sends any number of [Request]s, and the server responds to each with
/// [Changes] followed by one [RequestDone]. The client closes its half of the stream when it has no
/// more requests.
///
/// A server with many actors first sends [GroupDigests] to a client that supports them. The client
/// responds with any number of [SplitGroups], and then with [ListGroups], which asks for the [State].
///
/// If the state offers a snapshot, the client may first send one [WantSnapshot]. The server
/// responds with [SnapshotPart]s followed by one [SnapshotDone].
public sealed interface SyncMessage {
  /// @param clock the sender's hybrid time, which keeps the clocks synchronized
  /// @param digest the digest of the sender's [SyncState]
  /// @param epochDigest null if the sender does not compare [Epochs], as in a verification session
  /// @param recordsHash the hash of the sender's [ActorRecords]; 0 if it does not compare groups.
  ///     Requires `epochDigest`
  /// @param gcDigest null if the sender does not compare [Removals]. Requires `recordsHash`
  record Start(
      ActorId from,
      ClusterId cluster,
      Timestamp clock,
      long digest,
      @Nullable EpochDigest epochDigest,
      long recordsHash,
      @Nullable GcDigest gcDigest)
      implements SyncMessage {
    public Start(ActorId from, ClusterId cluster, Timestamp clock, long digest) {
      this(from, cluster, clock, digest, null, 0, null);
    }

    /// Returns whether the sender heeds a [Horizon].
    public boolean comparesKeys() {
      return gcDigest != null && gcDigest.comparesKeys();
    }

    public Start withEpochDigest(EpochDigest other) {
      return new Start(from, cluster, clock, digest, other, recordsHash, gcDigest);
    }
  }

  /// The digests of the subgroups of each group in the last [SplitGroups], or at first of all actors.
  record GroupDigests(List<ActorGroup.Digest> digests) implements SyncMessage {
    public GroupDigests {
      digests = List.copyOf(digests);
    }
  }

  /// Asks for the [GroupDigests] of these groups.
  record SplitGroups(List<ActorGroup> groups) implements SyncMessage {
    public static final int GROUPS_MAX = 4_096;

    public SplitGroups {
      groups = List.copyOf(groups);
    }
  }

  /// Asks for the [Epochs] and the [State] of the actors in these groups.
  record ListGroups(List<ActorGroup> groups) implements SyncMessage {
    public static final int GROUPS_MAX = 32_768;

    public ListGroups {
      groups = List.copyOf(groups);
    }
  }

  /// Epochs that the client may be missing. Any number of these precede the server's state.
  ///
  /// @param emptied the contested versions of which the server has no changes, usually because it has
  ///     reissued them; null if they are too many to list
  record Epochs(List<Epoch> epochs, @Nullable Dependencies emptied) implements SyncMessage {
    public Epochs(List<Epoch> epochs) {
      this(epochs, null);
    }

    public Epochs {
      epochs = List.copyOf(epochs);
    }
  }

  /// @param snapshotBytes the approximate size of the database snapshot that the server offers; 0
  ///     if it offers none
  record State(Timestamp clock, SyncState state, long snapshotBytes) implements SyncMessage {
    public State(Timestamp clock, SyncState state) {
      this(clock, state, 0);
    }
  }

  /// The server has not caught up since it started, so its state may lack data that the cluster
  /// has.
  ///
  /// @param contacts the live members at the server's bootstrap addresses
  /// @param hasAllContacts whether the server has found a member at each of those addresses
  record CatchingUp(List<ActorId> contacts, boolean hasAllContacts) implements SyncMessage {
    public static final int CONTACTS_MAX = 64;

    public CatchingUp {
      contacts = List.copyOf(contacts);
    }
  }

  /// The server is handing its data over before it stops, so the client must not rely on its copy. Like
  /// [CatchingUp], it precedes the server's state.
  record Stopping() implements SyncMessage {}

  /// The members that operators have removed. Like [CatchingUp], it precedes the server's state.
  record Removals(MemberRemovals removals) implements SyncMessage {}

  /// The cluster's tombstone retention. Like [CatchingUp], it precedes the server's state.
  record Retention(ClusterRetention retention) implements SyncMessage {}

  /// The server's GC horizon for the actors that its [State] compares. It precedes that state unless
  /// it is empty.
  record Horizon(GcHorizon horizon) implements SyncMessage {}

  /// The two digests are equal, so there is nothing to sync.
  record Equal(Timestamp clock) implements SyncMessage {}

  record Rejected(Reason reason) implements SyncMessage {}

  enum Reason {
    /// The server is at its limit of concurrent sessions.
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

  /// Versions beyond the server's [State] that may have overwritten cells of the [Changes] that follow.
  record DependsOn(Dependencies dependencies) implements SyncMessage {}

  /// The server's provisional versions: all of them before its [State] or [Equal], and later those that
  /// concern the [Changes] that follow. It is omitted if there are none.
  record Provisional(ProvisionalState state) implements SyncMessage {}

  /// The versions that are bulk data, or must not overtake it, so that the client requests them last. It
  /// precedes the server's [State], and is omitted if there are none.
  ///
  /// @param versions has no holders
  record Backlog(Dependencies versions) implements SyncMessage {}

  record Changes(Changeset changeset) implements SyncMessage {}

  record RequestDone() implements SyncMessage {}

  record WantSnapshot() implements SyncMessage {}

  /// The next compressed part of the snapshot file, or an empty part while the snapshot is still
  /// being created. The drivers define the compression format.
  ///
  /// @param bytes owned by this record; must not be modified
  record SnapshotPart(byte[] bytes) implements SyncMessage {
    @Override
    public boolean equals(Object other) {
      return other instanceof SnapshotPart(var remote) && Arrays.equals(bytes, remote);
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

  /// Ends the snapshot. `bytes` is its total size, or 0 if no snapshot could be provided.
  record SnapshotDone(long bytes) implements SyncMessage {}
}
