package dev.verdigris.agent;

import dev.verdigris.admin.AdminHandler.Replies;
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
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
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
        replies.json(
            withRelease(
                named(memberJson(member, syncs.get(actor)), names.get(actor)),
                releases.get(actor)));
      }
    }
  }

  void listMembershipStates(Replies replies) throws IOException, InterruptedException {
    replies.log("gathering membership states");
    Map<ActorId, String> releases = nodeReleases.get();
    Map<ActorId, String> names = nodeNames.get();
    for (MemberView member : node.hosts()) {
      ActorId actor = member.identity().actor();
      replies.json(
          withRelease(named(membershipState(member), names.get(actor)), releases.get(actor)));
    }
  }

  void listNames(Replies replies) throws IOException {
    for (Map.Entry<ActorId, String> each : nodeNames.get().entrySet()) {
      replies.json(Map.of("id", each.getKey().toUuidString(), "name", each.getValue()));
    }
  }

  /// Adds the field `name` if the node's name is known.
  static Map<String, @Nullable Object> named(
      Map<String, ? extends @Nullable Object> json, @Nullable String name) {
    var result = new LinkedHashMap<String, @Nullable Object>(json);
    if (name != null) {
      result.put("name", name);
    }
    return result;
  }

  private static Map<String, @Nullable Object> withRelease(
      Map<String, @Nullable Object> json, @Nullable String release) {
    if (release != null) {
      json.put("release", release);
    }
    return json;
  }

  /// Replies with this node's own lag, followed by the lag of each active member.
  void reportLag(Replies replies) throws IOException, InterruptedException {
    replies.json(SyncOperations.lag(node.lag(), node.protocolStats().peers()));
    Map<ActorId, String> names = nodeNames.get();
    for (PeerBehind peer : node.peersBehind()) {
      replies.json(named(peerLagJson(peer), names.get(peer.actor())));
    }
  }

  void listUnreachablePeers(Replies replies) throws IOException, InterruptedException {
    for (UnreachableTarget peer : node.unreachablePeers()) {
      replies.json(unreachablePeerJson(peer));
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

  private static Map<String, @Nullable Object> memberJson(
      MemberView member, @Nullable Timestamp lastSync) {
    var state = new TreeMap<String, @Nullable Object>();
    state.put("addr", member.identity().address().toString());
    state.put("cluster_id", member.identity().cluster().value());
    state.put("last_sync_ts", lastSync == null ? null : lastSync.ntp64());
    state.put("member_id", member.identity().cluster().memberId());
    state.put("ring", member.ring());
    state.put("ts", member.identity().generation().ntp64());
    var json = new TreeMap<String, @Nullable Object>();
    json.put("id", member.identity().actor().toUuidString());
    json.put(
        "rtts",
        member.roundTrips().isEmpty()
            ? null
            : member.roundTrips().stream().map(Duration::toMillis).toList());
    json.put("state", state);
    return json;
  }

  private static Map<String, Object> unreachablePeerJson(UnreachableTarget peer) {
    var json = new LinkedHashMap<String, Object>();
    json.put("addr", peer.target());
    json.put("why", peer.reason());
    json.put("seconds", peer.duration().toSeconds());
    return json;
  }

  /// Returns the lag of a peer as JSON. Values that are not known yet are null.
  private static Map<String, @Nullable Object> peerLagJson(PeerBehind peer) {
    PeerLag.Behind behind = peer.behind();
    var json = new LinkedHashMap<String, @Nullable Object>();
    json.put("id", peer.actor().toUuidString());
    json.put("addr", peer.address().toString());
    json.put("versions", behind == null ? null : behind.versions());
    json.put("seconds", behind == null ? null : behind.age().toMillis() / 1e3);
    json.put("told_seconds_ago", behind == null ? null : behind.reportAge().toMillis() / 1e3);
    return json;
  }

  private static Map<String, @Nullable Object> membershipState(MemberView member) {
    Identity identity = member.identity();
    var id = new TreeMap<String, @Nullable Object>();
    id.put("addr", identity.address().toString());
    id.put("cluster_id", identity.cluster().value());
    id.put("id", identity.actor().toUuidString());
    id.put("member_id", identity.cluster().memberId());
    id.put("ts", identity.generation().ntp64());
    var json = new TreeMap<String, @Nullable Object>();
    json.put("id", id);
    json.put("incarnation", member.incarnation());
    json.put("state", name(member.liveness()));
    return json;
  }

  private static String name(Liveness liveness) {
    return switch (liveness) {
      case ALIVE -> "Alive";
      case SUSPECT -> "Suspect";
      case DOWN -> "Down";
    };
  }
}
