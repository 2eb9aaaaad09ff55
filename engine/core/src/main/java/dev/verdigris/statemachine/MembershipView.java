package dev.verdigris.statemachine;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.position.ClusterView;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Peer;
import dev.verdigris.removal.RemovalTracker;
import dev.verdigris.swim.MemberView;
import dev.verdigris.swim.Swim;
import dev.verdigris.sync.CatchUpTracker;
import java.util.List;

/// Gives the position waits access to the membership, which they must not depend on.
record MembershipView(Swim swim, RemovalTracker removals, CatchUpTracker catchUp)
    implements ClusterView {
  @Override
  public Identity self() {
    return swim.self();
  }

  @Override
  public List<Peer> peers() {
    return swim.peers();
  }

  @Override
  public List<Peer> ackRelays() {
    return swim.neighbors().stream().filter(neighbor -> !neighbor.suspected()).toList();
  }

  @Override
  public List<Identity> liveIdentities() {
    return swim.members().stream()
        .filter(member -> member.liveness().isActive())
        .map(MemberView::identity)
        .toList();
  }

  @Override
  public List<Identity> absentMembers() {
    return swim.members().stream()
        .filter(member -> !member.liveness().isActive())
        .map(MemberView::identity)
        .filter(member -> !removals.isRemoved(member.actor()) && !isInUse(member.address()))
        .toList();
  }

  private boolean isInUse(NodeAddress address) {
    return address.equals(self().address())
        || peers().stream().anyMatch(peer -> peer.address().equals(address));
  }

  @Override
  public boolean isJoining() {
    return swim.peerCount() == 0 && !catchUp.isCaughtUp();
  }

  @Override
  public boolean isIsolated() {
    return swim.peerCount() == 0
        && (catchUp.expectsPeers()
            || swim.members().stream()
                .anyMatch(member -> !removals.isRemoved(member.identity().actor())));
  }

  /// Returns whether an actor is not a live member, and is not expected to become one again.
  boolean hasDeparted(ActorId actor) {
    return absentMembers().stream().noneMatch(member -> member.actor().equals(actor))
        && peers().stream().noneMatch(peer -> peer.actor().equals(actor));
  }
}
