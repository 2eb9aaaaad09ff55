package dev.verdigris.node.runtime;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.sync.PeerLag;
import org.jspecify.annotations.Nullable;

/// A member that is up, and how far it is behind us.
///
/// @param behind null if it has not told yet what it holds
public record PeerBehind(ActorId actor, NodeAddress address, PeerLag.@Nullable Behind behind) {}
