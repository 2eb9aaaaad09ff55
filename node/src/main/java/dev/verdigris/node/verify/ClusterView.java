package dev.verdigris.node.verify;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Identity;
import dev.verdigris.swim.MemberView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Stream;

/// The members at one moment, and the means to reach them.
final class ClusterView {
  private final Identity self;
  private final List<MemberView> members;
  private final Function<Identity, ReplicaSession> newSession;

  /// The latest generation of an active member at each address.
  private final Map<NodeAddress, Timestamp> latestAt;

  /// @param members all known members, including those that are down
  ClusterView(
      Identity self, List<MemberView> members, Function<Identity, ReplicaSession> newSession) {
    this.self = self;
    this.members = members;
    this.newSession = newSession;
    latestAt = HashMap.newHashMap(members.size());
    BinaryOperator<Timestamp> later = BinaryOperator.maxBy(Timestamp::compareTo);
    notDown().forEach(member -> latestAt.merge(member.address(), member.generation(), later));
  }

  Identity self() {
    return self;
  }

  List<MemberView> members() {
    return members;
  }

  /// Returns the members that are not down, with one for each address, so that no node has two votes.
  List<Identity> active() {
    return notDown().filter(peer -> !isReplaced(peer)).toList();
  }

  private Stream<Identity> notDown() {
    return members.stream()
        .filter(member -> member.liveness().isActive())
        .map(MemberView::identity);
  }

  /// Returns whether a later node has taken the member's address, as after a rebuild.
  boolean isReplaced(Identity member) {
    Timestamp latest = latestAt.get(member.address());
    return member.address().equals(self.address())
        || (latest != null && latest.isAfter(member.generation()));
  }

  /// Returns the local replica and one peer, or no peer if that is down.
  NetworkReplicas connect(LocalReplica local, ActorId peer) {
    List<Identity> peers = active().stream().filter(each -> each.actor().equals(peer)).toList();
    return new NetworkReplicas(self.actor(), local::perform, peers, newSession);
  }

  /// Returns the replicas for one run, with the peers in random order.
  NetworkReplicas connect(LocalReplica local) {
    var peers = new ArrayList<>(active());
    Collections.shuffle(peers);
    return new NetworkReplicas(self.actor(), local::perform, peers, newSession);
  }
}
