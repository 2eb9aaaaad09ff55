package dev.verdigris.protocol;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorRecords;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.ProvisionalState;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.VersionRange;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// An action that the state machine requests from its driver (the node runtime or the simulator).
/// The driver performs effects in order and reports any result as an [Input].
public sealed interface Effect {
  /// Sends a message on a best-effort basis. The protocols recover from lost messages.
  ///
  /// @param isBulk whether all other messages for the peer go first
  record Send(NodeAddress to, Message message, boolean isBulk) implements Effect {
    public Send(NodeAddress to, Message message) {
      this(to, message, false);
    }
  }

  /// Starts a timer, replacing any running timer with the same key.
  record StartTimer(TimerKey key, Duration after) implements Effect {}

  record StopTimer(TimerKey key) implements Effect {}

  /// Compares all rows with a peer, and adds the cells that are missing locally although their versions are
  /// stored. The result is [Input.RowsRepaired]. At most one repair is in progress at a time.
  record RepairRows(ActorId peer) implements Effect {}

  /// Merges the changesets into the database in order. The result is [Input.Applied] or
  /// [Input.ApplyFailed]. At most one batch is in progress at a time.
  ///
  /// @param epochs to be stored in the same transaction; if there are any, `batch` may be empty
  /// @param pushed the positions in `batch` of the changesets that came by broadcast. The store leaves
  ///     those to sync that update a row whose tombstone it may have collected
  /// @param repeated the positions in `batch` of second copies of changesets, which statistics must not count
  /// @param provisional replaces the stored provisional versions in the same transaction; null if they
  ///     have not changed
  record Apply(
      List<Changeset> batch,
      List<Epoch> epochs,
      RangeSet pushed,
      RangeSet repeated,
      @Nullable ProvisionalState provisional)
      implements Effect {
    public Apply {
      batch = List.copyOf(batch);
      epochs = List.copyOf(epochs);
    }

    public Apply(
        List<Changeset> batch,
        List<Epoch> epochs,
        RangeSet pushed,
        @Nullable ProvisionalState provisional) {
      this(batch, epochs, pushed, RangeSet.EMPTY, provisional);
    }

    public Apply(List<Changeset> batch, List<Epoch> epochs, RangeSet pushed) {
      this(batch, epochs, pushed, null);
    }

    public Apply(List<Changeset> batch) {
      this(batch, List.of(), RangeSet.EMPTY);
    }
  }

  /// Reads contested versions and merges their surviving changes again, as versions of `newActor`,
  /// followed by the markers of their [branches][dev.verdigris.fork.Branch].
  /// The results are any number of [Input.VersionsReloaded] and then one [Input.Reissued].
  ///
  /// @param allContested also has those that this process has reissued before, or that are not stored
  record Reissue(ActorId forked, RangeSet versions, RangeSet allContested, ActorId newActor)
      implements Effect {
    /// Returns what to read.
    public List<Need> contested() {
      return versions.ranges().stream()
          .<Need>map(range -> new Need.Whole(forked, VersionRange.of(range.first(), range.last())))
          .toList();
    }
  }

  /// Opens a sync stream and sends `first`. The result is [Input.SyncReceived] or
  /// [Input.SyncClosed].
  record OpenSync(SyncId session, NodeAddress to, SyncMessage.Start first) implements Effect {}

  record SendSync(SyncId session, SyncMessage message) implements Effect {}

  /// Reads the requested versions from the database and sends them as [SyncMessage.Changes],
  /// followed by one [SyncMessage.RequestDone]. The result is [Input.SyncServed] or
  /// [Input.SyncClosed]. The data does not pass through the state machine.
  ///
  /// @param baseline this node's versions when the session began. The driver announces later ones with a
  ///     [SyncMessage.DependsOn], before the changes that it has read since they were stored
  record ServeChanges(SyncId session, List<Need> needs, ActorRecords baseline) implements Effect {
    public ServeChanges {
      needs = List.copyOf(needs);
    }
  }

  /// Sends a database snapshot to the peer, or reports to the peer that none is available. The
  /// result is [Input.SyncServed] or [Input.SyncClosed]. The state machine applies no timeout.
  record SendSnapshot(SyncId session) implements Effect {}

  /// Downloads the snapshot that the session's peer offered and restarts from it as a new actor. If
  /// no snapshot is installed, the result is a [SyncMessage.SnapshotDone] of zero bytes or
  /// [Input.SyncClosed]. The state machine applies no timeout.
  ///
  /// @param bytes the approximate size of the snapshot
  record ReceiveSnapshot(SyncId session, long bytes) implements Effect {}

  /// Grants flow-control credit for more [SyncMessage.Changes] on the session's stream. Each such
  /// message consumes its [cost][#costOf] and waits until enough credit is available; other
  /// messages need no credit. An outgoing session starts with [#INITIAL_CREDIT_BYTES].
  record GrantSyncCredit(SyncId session, int bytes) implements Effect {
    /// The credit that [OpenSync] grants implicitly. It limits the memory that one session can
    /// occupy to this many bytes, or to one larger changeset.
    public static final int INITIAL_CREDIT_BYTES = 1 << 20;

    /// Returns the credit that a changeset consumes. The cost is capped at the initial credit, so a
    /// changeset of any size can pass once nothing else from its session is queued.
    public static int costOf(Changeset changeset) {
      return (int) Math.min(changeset.estimatedBytes(), INITIAL_CREDIT_BYTES);
    }

    public static int costOf(SyncMessage.Changes frame) {
      return costOf(frame.changeset());
    }
  }

  /// Closes the local half of the stream and discards the session. No further inputs for it follow.
  record CloseSync(SyncId session, SyncEnd end) implements Effect {}

  /// Reads the last chunk of a local version so that it can be broadcast again. The result is
  /// [Input.LocalChunkRead]; there is no result if the version was completely overwritten.
  record Rebroadcast(DbVersion version) implements Effect {}

  /// Resolves the addresses of the configured bootstrap peers. The result is
  /// [Input.BootstrapResolved].
  record ResolveBootstrap() implements Effect {}

  /// Persists the member list, replacing the previous one.
  record SaveMembers(List<PersistedMember> members) implements Effect {
    public SaveMembers {
      members = List.copyOf(members);
    }
  }

  /// Persists the tombstone GC state, replacing the previous one.
  record SaveGcState(TombstoneGcState gcState) implements Effect {}

  /// Allows the store to collect the tombstones that are older than their retention at `now`.
  ///
  /// @param now seconds since 1970, or 0 to collect nothing
  /// @param clusterRetention the retention of tables for which this node has none; zero if there is none
  record AllowTombstoneGc(long now, Duration clusterRetention) implements Effect {}

  /// Removes the local rows whose tombstones a peer has collected, and then adopts the peer's horizon.
  /// The results are [Input.HorizonRaised] on success, and then [Input.KeysCompared].
  ///
  /// @param missing the versions that this node must receive to have the peer's rows
  record CompareKeys(ActorId peer, GcHorizon horizon, SortedMap<ActorId, RangeSet> missing)
      implements Effect {
    /// Creates a comparison after which no sync follows.
    public CompareKeys(ActorId peer, GcHorizon horizon) {
      this(peer, horizon, Collections.emptySortedMap());
    }
  }

  /// Ends an [Input.BeginWait].
  ///
  /// @param replicas the number of peers that have confirmed a [WaitGoal.Replicated]
  record WaitEnded(long id, boolean isSatisfied, int replicas) implements Effect {}

  record EmitEvent(Event event) implements Effect {}
}
