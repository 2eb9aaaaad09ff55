package dev.verdigris.node.verify;

import dev.verdigris.model.ActorId;
import dev.verdigris.net.QuicTransport;
import dev.verdigris.node.transport.Addresses;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.swim.MemberView;
import dev.verdigris.time.HybridClock;
import dev.verdigris.wire.VerifyCodec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;

/// The members at one moment, and the means to reach them.
///
/// @param members all known members, including those that are down
record ClusterView(
    Identity self, List<MemberView> members, QuicTransport transport, HybridClock clock) {

  /// Returns the members that are not down, with one for each address, so that no node has two votes.
  List<Identity> active() {
    return members.stream()
        .filter(member -> member.liveness().isActive())
        .map(MemberView::identity)
        .filter(peer -> !isReplaced(peer))
        .toList();
  }

  /// Returns whether a later node has taken the member's address, as after a rebuild.
  boolean isReplaced(Identity member) {
    return member.address().equals(self.address())
        || members.stream()
            .filter(other -> other.liveness().isActive())
            .map(MemberView::identity)
            .anyMatch(
                other ->
                    other.address().equals(member.address())
                        && other.generation().isAfter(member.generation()));
  }

  /// Returns the replicas for one run, with the peers in random order.
  NetworkReplicas connect(LocalReplica local) {
    var peers = new ArrayList<>(active());
    Collections.shuffle(peers);
    var sessions = new LinkedHashMap<ActorId, PeerSession>();
    for (Identity peer : peers) {
      sessions.put(
          peer.actor(), new PeerSession(transport, Addresses.socket(peer.address()), this::start));
    }
    return new NetworkReplicas(self.actor(), local::perform, sessions);
  }

  private SyncMessage.Start start() {
    return new SyncMessage.Start(
        self.actor(), self.cluster(), clock.now(), VerifyCodec.START_DIGEST);
  }
}
