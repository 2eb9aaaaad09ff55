package dev.verdigris.sim.system;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What a client, an operator or a fault does in one step.
enum Action {
  WRITE(null, 24),
  /// Ends the faults that have no time limit.
  END_FAULTS(null, 1),
  /// Ends all faults, waits for the cluster and judges it.
  SETTLE(null, 1),
  CHANGE_SCHEMA_FILES(Feature.SCHEMA_FILES, 3),
  /// Releases the next migration, and starts the application on one or more hosts.
  DEPLOY(Feature.MIGRATIONS, 7),
  WRITE_MIGRATED_TABLE(Feature.MIGRATIONS, 16),
  RUN_AD_HOC_DDL(Feature.CONCURRENT_DDL, 10),
  WRITE_CONSTRAINED_TABLES(Feature.CONSTRAINTS, 14),
  WRITE_SEQUENTIALLY(Feature.SEQUENTIAL_CLIENT, 14),
  READ_WITH_TOKENS(Feature.TOKENS, 12),
  WRITE_WITH_TOKENS(Feature.TOKENS, 8),
  WRITE_WITH_REPLICAS(Feature.REPLICAS, 8),
  WRITE_LARGE_TRANSACTION(Feature.LARGE_TRANSACTIONS, 6),
  WRITE_KV(Feature.KV, 10),
  SKIP_TIME(Feature.TOMBSTONE_COLLECTION, 5),
  /// A host is away for longer than the retention, while others write.
  ABSENCE(Feature.TOMBSTONE_COLLECTION, 2),
  JOIN_FROM_SNAPSHOT(Feature.SNAPSHOTS, 2),
  /// Restarts a node with an empty disk.
  WIPE(Feature.SNAPSHOTS, 1),
  BACK_UP(Feature.RESTORES, 2),
  RESTORE(Feature.RESTORES, 2),
  /// Runs `db recover`.
  RECOVER(Feature.RESTORES, 1),
  COPY_DISK(Feature.DISK_IMAGES, 2),
  START_ON_IMAGE(Feature.DISK_IMAGES, 2),
  RESEED(Feature.RESEED, 1),
  VERIFY(Feature.REPAIR, 2),
  ALTER_ROWS(Feature.REPAIR, 1),
  RESTART(Feature.STOPS, 4),
  JOIN(Feature.REPLACEMENT, 3),
  /// Shuts a node down, and destroys its host if the command has exited with 0.
  RETIRE(Feature.REPLACEMENT, 3),
  DESTROY(Feature.DESTRUCTION, 3),
  REMOVE_MEMBER(Feature.DESTRUCTION, 1),
  CRASH(Feature.CRASHES, 4),
  CRASH_MANY(Feature.CRASHES, 1),
  LOSE_POWER(Feature.POWER_LOSS, 2),
  ISOLATE(Feature.PARTITIONS, 3),
  PARTITION(Feature.PARTITIONS, 3),
  DEGRADE_LINKS(Feature.BAD_LINKS, 4),
  INTERRUPT_SYNCS(Feature.INTERRUPTED_SYNCS, 2),
  DEGRADE_DISK(Feature.BAD_DISKS, 3),
  SHIFT_CLOCK(Feature.WRONG_CLOCKS, 3);

  /// Null if every seed has this action.
  final @Nullable Feature feature;

  /// How often the action is chosen, relative to the others.
  final int weight;

  Action(@Nullable Feature feature, int weight) {
    this.feature = feature;
    this.weight = weight;
  }

  /// Returns whether the nodes are still busy with the action when the next step begins.
  boolean takesTime() {
    return Set.of(WRITE_LARGE_TRANSACTION, JOIN_FROM_SNAPSHOT, RESTART, RETIRE).contains(this);
  }

  boolean isEnabledBy(Set<Feature> features) {
    return feature == null || features.contains(feature);
  }
}
