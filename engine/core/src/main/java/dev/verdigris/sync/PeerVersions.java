package dev.verdigris.sync;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ProvisionalState;
import dev.verdigris.model.RangeSet;
import java.util.function.Function;

/// What one sync session has shown about a peer's database.
///
/// @param stored returns the complete versions of an actor that the peer is known to have
/// @param isStopping whether the peer has sent [dev.verdigris.protocol.SyncMessage.Stopping]
public record PeerVersions(
    ActorId peer,
    Function<ActorId, RangeSet> stored,
    ProvisionalState provisional,
    boolean isStopping) {}
