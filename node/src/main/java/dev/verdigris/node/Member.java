package dev.verdigris.node;

import java.net.InetSocketAddress;

/// Another node of the cluster, as the local node sees it.
///
/// @param actorId the ID under which the member writes
/// @param address the member's gossip address
public record Member(String actorId, InetSocketAddress address, State state) {
  /// The verdict of the failure detector.
  public enum State {
    ALIVE,
    /// The member missed a probe, and will be declared down unless it responds soon.
    SUSPECT,
    DOWN
  }
}
