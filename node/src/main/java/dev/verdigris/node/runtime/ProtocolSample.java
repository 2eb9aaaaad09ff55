package dev.verdigris.node.runtime;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.Identity;
import dev.verdigris.statemachine.NodeStateMachine;
import dev.verdigris.statemachine.ProtocolStats;
import dev.verdigris.swim.MemberView;
import dev.verdigris.sync.LagView;
import dev.verdigris.time.Moment;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The state of replication, as the event loop reported it at one moment.
///
/// @param missingMembers the members that are down and have been neither removed nor replaced by
///     another actor at the same address
/// @param isIsolated whether the node has no live peer although it knows of some or looks for them
/// @param mayHaveParked whether the last merge left parked versions
/// @param staleLegacyMembers the live members that are stale and whose release cannot compare keys
/// @param outdatedMembers the live members whose release is too old to share a cluster with this one
public record ProtocolSample(
    ProtocolStats stats,
    LagView lag,
    List<PeerBehind> peersBehind,
    long missingMembers,
    boolean isIsolated,
    boolean mayHaveParked,
    List<ActorId> staleLegacyMembers,
    List<Identity> outdatedMembers) {
  public ProtocolSample {
    peersBehind = List.copyOf(peersBehind);
    staleLegacyMembers = List.copyOf(staleLegacyMembers);
    outdatedMembers = List.copyOf(outdatedMembers);
  }

  /// Must be called on the event loop, or before it starts.
  static ProtocolSample of(NodeStateMachine machine, Moment now) {
    List<MemberView> members = machine.members();
    return new ProtocolSample(
        machine.stats(),
        machine.lag(now),
        members.stream()
            .filter(member -> member.liveness().isActive())
            .map(MemberView::identity)
            .map(
                peer ->
                    new PeerBehind(
                        peer.actor(),
                        peer.address(),
                        machine.peerLag(peer.actor(), now).orElse(null)))
            .toList(),
        missingMembers(machine, members),
        machine.isIsolated(),
        machine.hasParkedVersions(),
        machine.shared().gate().staleLegacyMembers(),
        machine.outdatedMembers());
  }

  private static long missingMembers(NodeStateMachine machine, List<MemberView> members) {
    if (members.stream().allMatch(member -> member.liveness().isActive())) {
      return 0;
    }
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
