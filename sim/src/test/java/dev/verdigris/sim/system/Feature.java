package dev.verdigris.sim.system;

/// A feature of the product or a kind of fault, which a seed turns on or off.
enum Feature {
  /// Hosts add a column and a table to their schema files, one at a time.
  SCHEMA_FILES,
  /// An application has a history of migrations, which each host runs at its start.
  MIGRATIONS,
  /// Users change the same tables with DDL on any host.
  CONCURRENT_DDL,
  /// Concurrent writes violate unique constraints and foreign keys with actions.
  CONSTRAINTS,
  /// One client runs generated DDL and writes in sequence, beside plain SQLite.
  SEQUENTIAL_CLIENT,
  TOKENS,
  REPLICAS,
  LARGE_TRANSACTIONS,
  KV,
  /// The cluster has a retention of a week, and up to a year passes between two steps.
  TOMBSTONE_COLLECTION,
  /// Every node offers a snapshot, however small its database is.
  SNAPSHOTS,
  /// Backups are restored on one node, with a new actor ID or its own, or their rows are recovered.
  RESTORES,
  /// Disks are copied, some with the memory of their process, and hosts start on old images or on clones.
  DISK_IMAGES,
  /// The whole cluster restarts from one backup.
  RESEED,
  /// Nodes compare their rows, which are sometimes altered on a disk.
  REPAIR,
  /// Nodes stop gracefully and start again.
  STOPS,
  /// Hosts join, and others are shut down and then destroyed.
  REPLACEMENT,
  /// The size limits are so small that a few nodes run the code for large clusters.
  SMALL_LIMITS,
  /// The cluster starts from a database that an earlier release has written.
  EARLIER_RELEASE,
  /// Hosts are destroyed without warning, and may then be removed from the cluster.
  DESTRUCTION,
  CRASHES,
  POWER_LOSS,
  PARTITIONS,
  /// Packets are lost, delayed, duplicated or reordered, or links are slow.
  BAD_LINKS,
  /// Broadcasts are lost, and syncs end in the middle.
  INTERRUPTED_SYNCS,
  /// Commits are slow, batches fail, or a node must park versions.
  BAD_DISKS,
  WRONG_CLOCKS
}
