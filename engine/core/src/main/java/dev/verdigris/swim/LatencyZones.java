package dev.verdigris.swim;

import dev.verdigris.model.ActorId;
import java.time.Duration;
import java.util.HashMap;
import java.util.function.BinaryOperator;

/// Maintains the latency zones of this node and its members, and queues changes for gossip.
final class LatencyZones {
  private final LocalMember self;
  private final Members members;
  private final LocalityUpdateQueue pending;

  LatencyZones(LocalMember self, Members members, LocalityUpdateQueue pending) {
    this.self = self;
    this.members = members;
    this.pending = pending;
  }

  /// Recomputes the zone of this node and its nearest members from the round-trip times.
  void recompute() {
    if (self.setZone(members.computeZone(self.zone(), pending::add))) {
      pending.addSelf();
    }
    if (members.takePeersChanged()) {
      estimateDistances();
    }
  }

  /// Gives each member that this node does not measure regularly the distance of the nearest measured
  /// member of its zone. A node thus needs one measurement per zone, and not one per member.
  private void estimateDistances() {
    var nearestByZone = new HashMap<Integer, Duration>();
    for (Member member : members.active()) {
      Duration measured = member.rtt().min();
      if (measured != null && member.zone() != 0) {
        nearestByZone.merge(member.zone(), measured, BinaryOperator.minBy(Duration::compareTo));
      }
    }
    for (Member member : members.active()) {
      boolean isMeasured = members.neighbors().contains(member) && member.rtt().min() != null;
      members.setZoneDistance(member, isMeasured ? null : nearestByZone.get(member.zone()));
    }
  }

  /// Applies a zone assignment received from a peer. It may concern this node, which has not
  /// necessarily measured the peer that found it near.
  void assign(ActorId actor, int zone) {
    if (self.hasActorId(actor)) {
      if (self.setZone(Members.lowerZone(self.zone(), zone))) {
        members.onOwnZoneChanged();
        pending.addSelf();
      }
      return;
    }
    Member member = members.assignZone(actor, zone);
    if (member != null) {
      pending.add(member);
    }
  }

  void discardPendingUpdates() {
    pending.clear();
  }
}
