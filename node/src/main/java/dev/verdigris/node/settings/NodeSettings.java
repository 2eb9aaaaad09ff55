package dev.verdigris.node.settings;

import dev.verdigris.store.ReaperConfig;

/// Everything that a node needs in order to start.
///
/// @param tombstoneGc how long deleted rows are remembered; [ReaperConfig#OFF] keeps them forever
public record NodeSettings(
    StorageSettings storage,
    SchemaSettings schema,
    GossipSettings gossip,
    ReaperConfig tombstoneGc) {
  public NodeSettings withSchema(SchemaSettings other) {
    return new NodeSettings(storage, other, gossip, tombstoneGc);
  }
}
