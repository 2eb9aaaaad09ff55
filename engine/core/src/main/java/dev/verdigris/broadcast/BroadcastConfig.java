package dev.verdigris.broadcast;

import dev.verdigris.batching.BatchPolicy;

/// Configures how changesets are broadcast.
///
/// @param mode the mode for local changesets; relayed changesets keep the mode that their origin
///     chose
public record BroadcastConfig(
    Mode mode,
    TreeConfig tree,
    GossipConfig gossip,
    BroadcastLimits limits,
    BatchPolicy batching,
    BulkClassifier.Limits bulk) {
  public static final BroadcastConfig DEFAULT =
      new BroadcastConfig(
          Mode.PLUMTREE,
          TreeConfig.DEFAULT,
          GossipConfig.DEFAULT,
          BroadcastLimits.DEFAULT,
          BatchPolicy.DEFAULT,
          BulkClassifier.Limits.DEFAULT);

  public enum Mode {
    /// Push along a tree, and advertise rumor IDs to other peers to repair losses.
    PLUMTREE,
    /// Push to random peers, which relay to random peers.
    GOSSIP
  }

  public BroadcastConfig with(Mode other) {
    return new BroadcastConfig(other, tree, gossip, limits, batching, bulk);
  }

  public BroadcastConfig with(TreeConfig other) {
    return new BroadcastConfig(mode, other, gossip, limits, batching, bulk);
  }

  public BroadcastConfig with(BroadcastLimits other) {
    return new BroadcastConfig(mode, tree, gossip, other, batching, bulk);
  }

  public BroadcastConfig with(BatchPolicy other) {
    return new BroadcastConfig(mode, tree, gossip, limits, other, bulk);
  }

  public BroadcastConfig with(BulkClassifier.Limits other) {
    return new BroadcastConfig(mode, tree, gossip, limits, batching, other);
  }
}
