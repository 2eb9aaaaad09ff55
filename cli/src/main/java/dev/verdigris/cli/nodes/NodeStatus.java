package dev.verdigris.cli.nodes;

import dev.verdigris.admin.SyncStateReply;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A snapshot of a node's statistics and sync state.
///
/// @param stats the counters since the process started, by group
/// @param sync the versions that the node has of each actor
public record NodeStatus(Map<?, ?> stats, SyncStateReply sync) {
  /// Returns the number of changesets that the node received and forwarded.
  public long relayed() {
    return number(group("broadcast"), "relayed");
  }

  /// Returns the number of changesets that were broadcast to the node although it already had them.
  public long duplicates() {
    return number(group("broadcast"), "duplicates");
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

  private Map<?, ?> group(String name) {
    return stats.get(name) instanceof Map<?, ?> group ? group : Map.of();
  }

  static long number(Map<?, ?> group, String name) {
    return group.get(name) instanceof Number number ? number.longValue() : 0;
  }

  static Map<?, ?> map(List<@Nullable Object> values) {
    return !values.isEmpty() && values.getFirst() instanceof Map<?, ?> map ? map : Map.of();
  }
}
