package dev.verdigris.agent;

import dev.verdigris.admin.AdminHandler.Replies;
import dev.verdigris.admin.LagReply;
import dev.verdigris.admin.MemberReply;
import dev.verdigris.admin.MembershipStateReply;
import dev.verdigris.admin.NodeNameReply;
import dev.verdigris.admin.UnreachablePeerReply;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Timestamp;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.runtime.PeerBehind;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.statemachine.NodeStateMachine;
import dev.verdigris.statemachine.UnreachableTarget;
import dev.verdigris.swim.MemberView;
import dev.verdigris.sync.PeerLag;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The admin commands for cluster membership: listing members, rejoining and changing the cluster
/// ID.
record ClusterOperations(
    NodeContext node,
    Supplier<Map<ActorId, String>> nodeNames,
    Supplier<Map<ActorId, String>> nodeReleases) {
  void listMembers(Replies replies) throws IOException, InterruptedException {
    Map<ActorId, String> names = nodeNames.get();
    Map<ActorId, String> releases = nodeReleases.get();
    SortedMap<ActorId, Timestamp> syncs = node.inspect(NodeStateMachine::lastSyncs);
    for (MemberView member : node.hosts()) {
      if (member.liveness().isActive()) {
        ActorId actor = member.identity().actor();
        replies.send(member(member, syncs.get(actor), names.get(actor), releases.get(actor)));
      }
    }
  }

  void listMembershipStates(Replies replies) throws IOException, InterruptedException {
    replies.log("gathering membership states");
    Map<ActorId, String> releases = nodeReleases.get();
    Map<ActorId, String> names = nodeNames.get();
    for (MemberView member : node.hosts()) {
      ActorId actor = member.identity().actor();
      replies.send(membershipState(member, names.get(actor), releases.get(actor)));
    }
  }

  void listNames(Replies replies) throws IOException {
    for (Map.Entry<ActorId, String> each : nodeNames.get().entrySet()) {
      replies.send(new NodeNameReply(each.getKey().toUuidString(), each.getValue()));
    }
  }

  /// Replies with this node's own lag, followed by the lag of each active member.
  void reportLag(Replies replies) throws IOException, InterruptedException {
    replies.send(LagReply.Total.of(node.lag(), node.protocolStats().peers()));
    Map<ActorId, String> names = nodeNames.get();
    for (PeerBehind peer : node.peersBehind()) {
      replies.send(peerLag(peer, names.get(peer.actor())));
    }
  }

  void listUnreachablePeers(Replies replies) throws IOException, InterruptedException {
    for (UnreachableTarget peer : node.unreachablePeers()) {
      replies.send(unreachablePeer(peer));
    }
  }

  void rejoin(Replies replies) throws IOException, InterruptedException {
    node.rejoin();
    replies.log("rejoining with a new identity");
  }

  void confirmMembers(Replies replies) throws IOException {
    replies.log("nothing to confirm: tombstone collection needs no quorum");
  }

  void remove(ActorId member, Replies replies) throws IOException, InterruptedException {
    node.removeMember(member);
    replies.log(
        "removed " + member.toUuidString() + "; the other nodes learn of it when they sync");
  }

  void moveTo(int clusterId, Replies replies) throws IOException, InterruptedException {
    node.moveToCluster(clusterId);
    replies.log("moved to cluster " + clusterId);
  }

  private static MemberReply member(
      MemberView member,
      @Nullable Timestamp lastSync,
      @Nullable String name,
      @Nullable String release) {
    Identity identity = member.identity();
    var state =
        new MemberReply.State(
            identity.address().toString(),
            identity.cluster().value(),
            lastSync == null ? null : lastSync.ntp64(),
            identity.cluster().memberId(),
            member.ring(),
            identity.generation().ntp64());
    List<Long> roundTrips = member.roundTrips().stream().map(Duration::toMillis).toList();
    return new MemberReply(
        identity.actor().toUuidString(),
        roundTrips.isEmpty() ? null : roundTrips,
        state,
        name,
        release);
  }

  private static UnreachablePeerReply unreachablePeer(UnreachableTarget peer) {
    return new UnreachablePeerReply(peer.target(), peer.reason(), peer.duration().toSeconds());
  }

  private static LagReply.OfPeer peerLag(PeerBehind peer, @Nullable String name) {
    PeerLag.Behind behind = peer.behind();
    return new LagReply.OfPeer(
        peer.actor().toUuidString(),
        peer.address().toString(),
        behind == null ? null : behind.versions(),
        behind == null ? null : behind.age().toMillis() / 1e3,
        behind == null ? null : behind.reportAge().toMillis() / 1e3,
        name);
  }

  private static MembershipStateReply membershipState(
      MemberView member, @Nullable String name, @Nullable String release) {
    Identity identity = member.identity();
    return new MembershipStateReply(
        new MembershipStateReply.Identity(
            identity.address().toString(),
            identity.cluster().value(),
            identity.actor().toUuidString(),
            identity.cluster().memberId(),
            identity.generation().ntp64()),
        member.incarnation(),
        name(member.liveness()),
        name,
        release);
  }

  private static String name(Liveness liveness) {
    return switch (liveness) {
      case ALIVE -> "Alive";
      case SUSPECT -> "Suspect";
      case DOWN -> "Down";
    };
  }
}
