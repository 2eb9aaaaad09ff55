package dev.verdigris.protocol;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.NodeAddress;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// An input from the driver to the state machine: a received message, the result of an [Effect], an
/// expired timer or an operator command.
public sealed interface Input {
  record Received(Message message) implements Input {}

  record TimerFired(TimerKey key) implements Input {}

  /// Local transactions have become durable.
  ///
  /// @param localVersions the local actor's versions after the last of the transactions
  /// @param changes chunks to broadcast, each handled like a [LocalChunkRead]
  record Committed(ActorVersions localVersions, List<Changeset.Full> changes) implements Input {
    public Committed {
      changes = List.copyOf(changes);
    }

    public Committed(ActorVersions localVersions) {
      this(localVersions, List.of());
    }
  }

  /// The local versions from `epoch.first()` on belong to a new epoch. This precedes their
  /// [Committed], and follows that of all earlier versions.
  record EpochRenewed(EpochState.Current epoch) implements Input {}

  /// A chunk of a local transaction was read back after its commit and is ready to broadcast.
  record LocalChunkRead(Changeset.Full chunk) implements Input {}

  /// The last [Effect.Apply] is durable.
  ///
  /// @param versions the new state of every actor that the batch changed; empty if the whole batch
  ///     had already been applied
  /// @param parked whether the database contains parked versions
  record Applied(SortedMap<ActorId, ActorVersions> versions, boolean parked) implements Input {
    public Applied {
      versions = Collections.unmodifiableSortedMap(new TreeMap<>(versions));
    }

    public Applied(SortedMap<ActorId, ActorVersions> versions) {
      this(versions, false);
    }
  }

  /// The last [Effect.Apply] failed as a whole. Nothing was changed, and sync will fetch the
  /// changes again.
  record ApplyFailed() implements Input {}

  /// The last [Effect.Reissue] has ended.
  ///
  /// @param lastChunk the end of the last new version, to be broadcast; null if there is none
  record Reissued(boolean succeeded, Changeset.@Nullable Full lastChunk) implements Input {}

  /// Version vector entries have changed without an [Effect.Apply]: an operator had them reloaded,
  /// or versions were reissued. This input is ordered with [Applied].
  ///
  /// @param versions the new state of actors other than the local one
  /// @param epochs those that were stored with them
  record VersionsReloaded(SortedMap<ActorId, ActorVersions> versions, List<Epoch> epochs)
      implements Input {
    public VersionsReloaded {
      versions = Collections.unmodifiableSortedMap(new TreeMap<>(versions));
      epochs = List.copyOf(epochs);
    }

    public VersionsReloaded(SortedMap<ActorId, ActorVersions> versions) {
      this(versions, List.of());
    }
  }

  /// The stored GC horizon now also covers these entries.
  record HorizonRaised(GcHorizon added) implements Input {}

  /// The last [Effect.CompareKeys] has ended.
  record KeysCompared(boolean succeeded) implements Input {}

  /// The last [Effect.RepairRows] has ended.
  record RowsRepaired(boolean succeeded) implements Input {}

  /// A peer opened a sync session with this node.
  ///
  /// @param snapshotBytes see [SyncMessage.State#snapshotBytes]
  record SyncAccepted(SyncId session, SyncMessage.Start first, long snapshotBytes)
      implements Input {
    public SyncAccepted(SyncId session, SyncMessage.Start first) {
      this(session, first, 0);
    }
  }

  record SyncReceived(SyncId session, SyncMessage message) implements Input {}

  /// A part of a large message has arrived, so the peer is not silent.
  record SyncReceiving(SyncId session) implements Input {}

  /// The session's last [Effect.ServeChanges] or [Effect.SendSnapshot] has finished sending.
  record SyncServed(SyncId session) implements Input {}

  /// The stream ended: the peer closed it ([SyncEnd#DONE]) or it failed.
  record SyncClosed(SyncId session, SyncEnd end) implements Input {}

  /// @param unresolved the configured names that did not resolve, each with the reason
  record BootstrapResolved(List<NodeAddress> addresses, SortedMap<String, String> unresolved)
      implements Input {
    public BootstrapResolved {
      addresses = List.copyOf(addresses);
      unresolved = Collections.unmodifiableSortedMap(new TreeMap<>(unresolved));
    }

    public BootstrapResolved(List<NodeAddress> addresses) {
      this(addresses, Collections.emptySortedMap());
    }
  }

  /// A connection to the address was established.
  record Connected(NodeAddress address) implements Input {}

  /// A connection attempt failed or a connection was lost.
  ///
  /// @param reason a human-readable cause
  record ConnectionFailed(NodeAddress address, String reason) implements Input {}

  /// A client begins to wait. The result is exactly one [Effect.WaitEnded].
  ///
  /// @param id unique within the process
  record BeginWait(long id, WaitGoal goal) implements Input {}

  /// A client stops waiting.
  record CancelWait(long id) implements Input {}

  /// An operator requested that this node rejoin with a new identity.
  record Rejoin() implements Input {}

  /// What the previous run last knew about its members, which may be later than the stored list.
  record RestoreMembers(List<MemberUpdate> members) implements Input {
    public RestoreMembers {
      members = List.copyOf(members);
    }
  }

  /// An operator moved this node to another cluster. The node also takes a new identity.
  record ChangeCluster(ClusterId cluster) implements Input {}

  /// An operator declared that a member is permanently gone.
  record RemoveMember(ActorId member) implements Input {}

  /// This node is about to stop and should notify its peers.
  record Leave() implements Input {}
}
