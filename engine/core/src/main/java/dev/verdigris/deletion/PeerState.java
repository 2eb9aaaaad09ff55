package dev.verdigris.deletion;

import dev.verdigris.model.ActorGroup;
import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.protocol.SyncState;
import java.util.List;

/// What a sync server has reported about itself.
///
/// @param groups the actors that `versions` and `horizon` describe. The two nodes have the same
///     versions of all others
/// @param isCaughtUp whether the server has caught up since it started
/// @param isOnlyPeer whether no other member is up
public record PeerState(
    ActorId actor,
    List<ActorGroup> groups,
    SyncState versions,
    GcHorizon horizon,
    boolean isCaughtUp,
    boolean isOnlyPeer) {}
