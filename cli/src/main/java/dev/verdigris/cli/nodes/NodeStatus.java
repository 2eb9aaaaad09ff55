package dev.verdigris.cli.nodes;

import dev.verdigris.admin.StatsReply;
import dev.verdigris.admin.SyncStateReply;
import java.util.Map;

/// A snapshot of a node's statistics and sync state.
///
/// @param stats the counters since the process started, by group
/// @param sync the versions that the node has of each actor
public record NodeStatus(StatsReply stats, SyncStateReply sync) {
  /// Returns the number of changesets that the node received and forwarded.
  public long relayed() {
    return stats.broadcast().relayed();
  }

  /// Returns the number of changesets that were broadcast to the node although it already had them.
  public long duplicates() {
    return stats.broadcast().duplicates();
  }

  /// Returns the highest known version of each actor.
  public Map<String, Long> heads() {
    return sync.heads();
  }

  /// Returns whether the node has no gaps and no partial versions.
  public boolean isComplete() {
    return sync.isComplete();
  }

  /// Returns by how many versions this node is behind `other`, summed over all actors.
  public long versionsBehind(NodeStatus other) {
    Map<String, Long> ownHeads = heads();
    return other.heads().entrySet().stream()
        .mapToLong(head -> Math.max(0, head.getValue() - ownHeads.getOrDefault(head.getKey(), 0L)))
        .sum();
  }
}
