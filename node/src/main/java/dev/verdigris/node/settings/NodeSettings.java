package dev.verdigris.node.settings;

import dev.verdigris.net.tls.TlsFiles;
import dev.verdigris.store.ReaperConfig;
import org.jspecify.annotations.Nullable;

/// Everything that a node needs in order to start.
///
/// @param tombstoneGc how long deleted rows are remembered; [ReaperConfig#OFF] keeps them forever
public record NodeSettings(
    StorageSettings storage,
    SchemaSettings schema,
    GossipSettings gossip,
    ReaperConfig tombstoneGc) {
  /// @param tls null if peers are not authenticated
  public NodeSettings withTls(@Nullable TlsFiles tls) {
    var other =
        new GossipSettings(
            gossip.addresses(),
            gossip.bootstrap(),
            tls,
            gossip.memberId(),
            gossip.broadcast(),
            gossip.link(),
            gossip.catchUpTimeout(),
            gossip.batchDelay());
    return new NodeSettings(storage, schema, other, tombstoneGc);
  }

  public NodeSettings withSchema(SchemaSettings other) {
    return new NodeSettings(storage, other, gossip, tombstoneGc);
  }
}
