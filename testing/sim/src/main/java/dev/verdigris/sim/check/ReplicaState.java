package dev.verdigris.sim.check;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.SqlValue;
import java.util.SortedMap;

/// A node's version vector and rows, read at the same moment.
///
/// @param node the node's name, for messages
/// @param versionVector the node's version vector
/// @param rows the values of the non-key columns of each visible row
public record ReplicaState(
    String node,
    SortedMap<ActorId, ActorVersions> versionVector,
    SortedMap<RowKey, SortedMap<String, SqlValue>> rows) {
  boolean hasApplied(Origin origin) {
    ActorVersions actorVersions = versionVector.get(origin.actor());
    return actorVersions != null && actorVersions.contains(origin.version());
  }
}
