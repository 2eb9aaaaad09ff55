package dev.verdigris.healthprotocol;

/// The state of the node that owns instances, as this node sees it. The catalog shows it as `serfHealth`.
public enum NodeLiveness {
  /// Its agent is alive, or only suspected.
  ALIVE,
  /// Its agent is down, but peers still reach some of its instances.
  UNSUPERVISED,
  /// Its agent has failed or left, and its instances are critical.
  FAILED,
  /// It was lost together with most other nodes, so the fault may be on this node's side. Its instances
  /// may keep their last known status.
  UNREACHABLE,
  /// It does not run Verdigris with discovery, so nothing monitors it.
  EXTERNAL;

  /// Returns whether its agent was declared down or has left, and does not supervise again yet.
  public boolean isDown() {
    return this == UNSUPERVISED || this == FAILED;
  }
}
