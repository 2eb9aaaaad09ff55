package dev.verdigris.node.settings;

/// The groups of settings that can change while a node runs. Each group is applied separately, so
/// that a failure in one does not affect the others. All other settings require a restart.
public enum ReloadableSettings {
  /// The cache size, durability and WAL threshold, and the store's tombstone retention.
  STORAGE,
  /// The schema paths and the DDL mode. They take effect when the schema is next applied.
  SCHEMA,
  /// The broadcast mode, and the retention that this node sets for the cluster.
  PROTOCOL,
  COMPRESSION,
  /// The MTU and the idle timeout.
  TRANSPORT,
  CERTIFICATES,
  BOOTSTRAP,
  MEMBER_ID
}
