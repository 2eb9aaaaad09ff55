package dev.verdigris.node.runtime;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.sync.PeerLag;
import org.jspecify.annotations.Nullable;

/// The replication lag of an active member relative to this node.
///
/// @param behind null if the member has not reported its versions yet
public record PeerBehind(ActorId actor, NodeAddress address, PeerLag.@Nullable Behind behind) {}
