package dev.verdigris.cli.demo;

import dev.verdigris.cli.nodes.NodeStatus;

/// Counts the changesets from other nodes that a node relayed or received more than once.
record Traffic(long relayed, long duplicates) {
  static Traffic of(NodeStatus status) {
    return new Traffic(status.relayed(), status.duplicates());
  }

  Traffic plus(Traffic other) {
    return new Traffic(relayed + other.relayed, duplicates + other.duplicates);
  }
}
