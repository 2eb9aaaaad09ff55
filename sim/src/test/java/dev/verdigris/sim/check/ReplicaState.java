package dev.verdigris.sim.check;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.SqlValue;
import java.util.Set;
import java.util.SortedMap;

/// A node's version vector and rows, read at the same moment.
///
/// @param node the node's name, for messages
/// @param versionVector the node's version vector
/// @param rows the values of the non-key columns of each visible row
/// @param forked the actors whose version numbers may denote more than one transaction
public record ReplicaState(
    String node,
    SortedMap<ActorId, ActorVersions> versionVector,
    SortedMap<RowKey, SortedMap<String, SqlValue>> rows,
    Set<ActorId> forked) {
  public ReplicaState(
      String node,
      SortedMap<ActorId, ActorVersions> versionVector,
      SortedMap<RowKey, SortedMap<String, SqlValue>> rows) {
    this(node, versionVector, rows, Set.of());
  }

  /// Returns whether the version vector determines what the node shows of a row.
  boolean isDeterminedByVersions(ModelReplica.Row row) {
    return row.writers().stream().noneMatch(writer -> forked.contains(writer.actor()));
  }

  boolean hasApplied(Origin origin) {
    ActorVersions actorVersions = versionVector.get(origin.actor());
    return actorVersions != null && actorVersions.contains(origin.version());
  }
}
