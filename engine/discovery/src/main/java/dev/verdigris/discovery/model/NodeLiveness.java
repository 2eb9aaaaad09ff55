package dev.verdigris.discovery.model;

/// Whether a node is up, according to the membership view of the node that is asked.
public enum NodeLiveness {
  ALIVE,
  /// The node is down, but its peers still reach some of its instances.
  UNSUPERVISED,
  /// The node has failed or left. Its instances are critical.
  FAILED,
  /// The node is unreachable, but so are most others. Its instances may keep their last known status.
  UNREACHABLE,
  /// The node does not run Verdigris with discovery, so nothing monitors it.
  EXTERNAL
}
