package dev.verdigris.sim.system;

import dev.verdigris.sim.ClusterHealth;
import dev.verdigris.sim.Endpoint;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What any node has listed in `verdigris_discarded_writes`, as an operator who polls all nodes knows it.
/// Only those entries are kept whose loss no client's write explains.
final class DiscardedWrites {
  private static final String QUERY =
      """
      SELECT table_name, key, winner_version = 0, cause FROM verdigris_discarded_writes
      WHERE cause IN ('cascade', 'unique') OR winner_version = 0\
      """;

  private static final String REBUILDS_QUERY =
      """
      SELECT key, iif(cause = 'revived', NULL, value) FROM verdigris_discarded_writes
      WHERE table_name GLOB '*people*' AND cause IN ('drop', 'delete', 'revived')\
      """;

  private final ClusterHealth health;
  private final Set<String> lostInRebuilds = new TreeSet<>();
  private final Set<String> actions = new TreeSet<>();
  private final Set<String> missedDeletions = new TreeSet<>();
  private final Set<String> tablesWithRevivedRows = new TreeSet<>();
  private boolean mayHaveCollectedTombstones;

  DiscardedWrites(ClusterHealth health) {
    this.health = health;
  }

  void poll(Endpoint node) {
    node.query(REBUILDS_QUERY)
        .forEach(entry -> lostInRebuilds.add(entry.get(0) + " " + entry.get(1)));
    for (List<@Nullable String> entry : node.query(QUERY)) {
      String table = Objects.requireNonNull(entry.get(0));
      if ("1".equals(entry.get(2))) {
        missedDeletions.add(table + " " + entry.get(1));
        if ("revived".equals(entry.get(3))) {
          tablesWithRevivedRows.add(table);
        }
      } else {
        actions.add(table + " " + entry.get(1));
      }
    }
  }

  /// Records that more time than the tombstone retention may have passed.
  void onRetentionPassed() {
    mayHaveCollectedTombstones = true;
  }

  boolean mayHaveCollectedTombstones() {
    return mayHaveCollectedTombstones;
  }

  /// Returns whether a row can return although no client has written it since its deletion. That needs a fork, or
  /// a stale node whose peer is stale too.
  boolean mayReviveAnyRow() {
    return health.hasForks() || health.staleHosts() > 1;
  }

  /// Returns whether a value of the migrated table is listed as lost to a drop or a rebuild.
  ///
  /// @param value null for the deletion of the row
  boolean hasLostInRebuild(String key, @Nullable String value) {
    return lostInRebuilds.contains(key + " " + value);
  }

  /// Returns whether a constraint's action has deleted or changed a row after a merge.
  boolean hasAction(String table, String key) {
    return actions.contains(table + " " + key);
  }

  /// Returns whether an action has changed any row of the tables that match a pattern.
  boolean hasActionIn(String tablePattern) {
    return actions.stream().anyMatch(row -> row.matches(tablePattern + " .*"));
  }

  /// Returns whether a node has removed or kept a row without having seen its tombstone.
  boolean hasMissedDeletion(String table, String key) {
    return missedDeletions.contains(table + " " + key);
  }

  /// Returns whether a node has kept such a row in a table that matches a pattern.
  boolean hasRevivedRowIn(String tablePattern) {
    return tablesWithRevivedRows.stream().anyMatch(table -> table.matches(tablePattern));
  }
}
