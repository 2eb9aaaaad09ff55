package dev.verdigris.discovery.loader;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import java.util.Map;

/// What this node currently concludes from its membership.
///
/// @param active the gossip address of each other member that is alive or suspected
/// @param downSince the catalog's failed nodes, with the Unix time in milliseconds at which this
///     node first found them down
/// @param isIsolated whether this node has lost most of its peers, or has not caught up with any
public record MembershipView(
    Map<ActorId, NodeAddress> active, Map<String, Long> downSince, boolean isIsolated) {}
