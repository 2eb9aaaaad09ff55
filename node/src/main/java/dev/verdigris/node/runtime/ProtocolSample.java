package dev.verdigris.node.runtime;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Peer;
import dev.verdigris.statemachine.NodeStateMachine;
import dev.verdigris.statemachine.ProtocolStats;
import dev.verdigris.swim.MemberView;
import dev.verdigris.sync.LagView;
import dev.verdigris.sync.PeerLag;
import dev.verdigris.time.Moment;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The state of replication, as the event loop reported it at one moment. It is taken every second, so
/// it shares the list of peers instead of visiting each.
///
/// @param missingMembers the members that are down and have been neither removed nor replaced by
///     another actor at the same address
/// @param isIsolated whether the node has no live peer although it knows of some or looks for them
/// @param mayHaveParked whether the last merge left parked versions
/// @param outdatedMembers the live members whose release is too old to share a cluster with this one
public record ProtocolSample(
    ProtocolStats stats,
    LagView lag,
    List<Peer> peers,
    Map<ActorId, PeerLag.Behind> peerLags,
    long missingMembers,
    boolean isIsolated,
    boolean mayHaveParked,
    List<Identity> outdatedMembers) {
  public ProtocolSample {
    outdatedMembers = List.copyOf(outdatedMembers);
  }

  /// Must be called on the event loop, or before it starts.
  static ProtocolSample of(NodeStateMachine machine, Moment now) {
    ProtocolStats stats = machine.stats();
    return new ProtocolSample(
        stats,
        machine.lag(now),
        machine.peers(),
        machine.peerLags(now),
        stats.swim().down() == 0 ? 0 : missingMembers(machine),
        machine.isIsolated(),
        machine.hasParkedVersions(),
        machine.outdatedMembers());
  }

  /// Returns every active member with its lag.
  public List<PeerBehind> peersBehind() {
    return peers.stream()
        .map(peer -> new PeerBehind(peer.actor(), peer.address(), peerLags.get(peer.actor())))
        .toList();
  }

  private static long missingMembers(NodeStateMachine machine) {
    List<MemberView> members = machine.members();
    Set<NodeAddress> inUse = new HashSet<>(Set.of(machine.self().address()));
    members.stream()
        .filter(member -> member.liveness().isActive())
        .forEach(member -> inUse.add(member.identity().address()));
    return members.stream()
        .map(MemberView::identity)
        .filter(member -> !inUse.contains(member.address()) && !machine.isRemoved(member.actor()))
        .count();
  }
}
