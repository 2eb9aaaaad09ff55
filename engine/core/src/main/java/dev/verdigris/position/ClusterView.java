package dev.verdigris.position;

import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Peer;
import java.util.List;

/// What the waits need to know about this node and the other members.
public interface ClusterView {
  Identity self();

  /// Returns the live members.
  List<Peer> peers();

  /// Returns the members that can collect acknowledgments for this node, and need no new connection.
  List<Peer> ackRelays();

  /// Returns the identities of the live members.
  List<Identity> liveIdentities();

  /// Returns the members that are down, whose address no node has taken, and that no operator has removed.
  List<Identity> absentMembers();

  /// Returns whether this node has just started and has not found its peers yet.
  boolean isJoining();

  /// Returns whether this node has no live peer although it knows of some.
  boolean isIsolated();
}
