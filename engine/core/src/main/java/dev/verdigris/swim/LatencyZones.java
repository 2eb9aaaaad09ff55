package dev.verdigris.swim;

import dev.verdigris.model.ActorId;

/// Maintains the latency zones of this node and its members, and queues changes for gossip.
record LatencyZones(LocalMember self, Members members, LocalityUpdateQueue pending) {

  /// Recomputes the zone of this node and its nearest members from the round-trip times.
  void recompute() {
    if (self.setZone(members.computeZone(self.zone(), pending::add))) {
      pending.addSelf();
    }
  }

  /// Applies a zone assignment received from a peer.
  void assign(ActorId actor, int zone) {
    Member member = members.assignZone(actor, zone);
    if (member != null) {
      pending.add(member);
    }
  }

  void discardPendingUpdates() {
    pending.clear();
  }
}
