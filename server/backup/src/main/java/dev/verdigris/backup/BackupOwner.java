package dev.verdigris.backup;

import dev.verdigris.model.ActorId;
import dev.verdigris.store.database.Store;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Identifies the node and the database that scheduled backups belong to.
///
/// @param node the node's name, which distinguishes a copied disk from the original
/// @param cluster the cluster's ID and its first CA, so that replacing the CA does not change it
/// @param heads the highest version of each actor in the database, including the node's own. They
///     distinguish it from an empty, unrelated or older database with the same names and settings
public record BackupOwner(String node, String cluster, Map<ActorId, Long> heads) {
  public BackupOwner {
    heads = Map.copyOf(heads);
  }

  public static BackupOwner of(String node, Store store) {
    List<String> authorities = store.clusterIdentity().authorities();
    String cluster = store.clusterId() + "/" + (authorities.isEmpty() ? "" : authorities.getLast());
    var heads = new HashMap<>(Map.of(store.actor(), 0L));
    store.versionVector().forEach((actor, versions) -> heads.put(actor, versions.head().value()));
    return new BackupOwner(node, cluster, heads);
  }

  /// Returns whether this is the same node of the same cluster, with data that is at least as new.
  boolean continues(BackupOwner earlier) {
    return node.equals(earlier.node)
        && cluster.equals(earlier.cluster)
        && !Collections.disjoint(heads.keySet(), earlier.heads.keySet())
        && earlier.heads.entrySet().stream()
            .allMatch(head -> heads.getOrDefault(head.getKey(), 0L) >= head.getValue());
  }
}
