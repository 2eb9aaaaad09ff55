package dev.verdigris.deletion;

import dev.verdigris.model.ActorGroup;
import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.protocol.SyncState;
import java.util.List;

/// What a sync server has reported about itself.
///
/// @param isCaughtUp whether the server has caught up since it started
/// @param isOnlyPeer whether no other member is up
public record PeerState(
    ActorId actor,
    Groups groups,
    SyncState versions,
    GcHorizon horizon,
    boolean isCaughtUp,
    boolean isOnlyPeer) {
  /// The actors that the report covers.
  ///
  /// @param listed those that `versions` and `horizon` describe
  /// @param equal those of which the two nodes have the same versions. `horizon` has only their
  ///     [awaited entries][SyncGate#awaitedEntries]
  /// @param isComplete whether these are all actors
  public record Groups(List<ActorGroup> listed, List<ActorGroup> equal, boolean isComplete) {
    public static final Groups ALL = new Groups(List.of(ActorGroup.ALL), List.of(), true);
  }
}
