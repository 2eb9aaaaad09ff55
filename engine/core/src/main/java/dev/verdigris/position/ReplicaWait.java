package dev.verdigris.position;

import static dev.verdigris.hash.SplitMix64.mix;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Position;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Peer;
import dev.verdigris.protocol.ProgressBody;
import dev.verdigris.protocol.WaitGoal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// One client's wait until peers have stored a position. It asks the nearest peers first, and more
/// after each tick. If that would open many connections, it asks them through [relays][AckRelay].
final class ReplicaWait {
  /// How many more peers than needed are asked at first, so that a slow one does not delay the client.
  private static final int SPARE_PEERS = 2;

  /// The most members that a tick adds to those being asked, which is below the transport's dial rate.
  static final int NEW_PEERS_PER_TICK_MAX = 16;

  /// Up to this many peers are asked directly in one tick, which is faster and depends on no relay.
  private static final int DIRECT_PEERS_MAX = 48;

  /// A request is repeated after this many ticks, because it or its acknowledgment may be lost.
  static final int REPEAT_TICKS = 5;

  private static final Comparator<Peer> NEAREST_FIRST =
      Comparator.comparing(Peer::suspected)
          .thenComparing(peer -> Objects.requireNonNullElse(peer.rttMin(), Duration.ofDays(1)));

  private final long id;
  private final WaitGoal.Replicated goal;
  private final Set<ActorId> asked = new TreeSet<>();
  private final Set<ActorId> confirmed = new TreeSet<>();

  /// The address at which each member was asked.
  private final Map<ActorId, NodeAddress> addresses = new TreeMap<>();

  /// The addresses of the confirmations that count. A host that restarts as a new actor confirms twice.
  private final Set<NodeAddress> replicas = new TreeSet<>();

  /// If all live members must confirm, those that have not; null until they are known.
  private @Nullable Set<ActorId> outstanding;

  private long fanout;
  private int ticks;

  ReplicaWait(long id, WaitGoal.Replicated goal) {
    this.id = id;
    this.goal = goal;
    fanout = needsAll() ? Integer.MAX_VALUE : (long) goal.replicas() + SPARE_PEERS;
  }

  private boolean needsAll() {
    return goal.replicas() == WaitGoal.Replicated.ALL_LIVE;
  }

  /// Sends the requests that are due. Call it at the start and on each tick.
  void ask(ClusterView cluster, Sender sender) {
    // This node's previous actor can still be listed at its address.
    NodeAddress own = cluster.self().address();
    List<Peer> peers =
        cluster.peers().stream().filter(peer -> !peer.address().equals(own)).toList();
    if (needsAll() && !cluster.isJoining()) {
      var live = new TreeSet<>(peers.stream().map(Peer::actor).toList());
      if (outstanding == null) {
        outstanding = live;
        outstanding.removeAll(confirmed);
      } else {
        outstanding.retainAll(live);
      }
    }
    if (ticks++ % REPEAT_TICKS == 0) {
      asked.retainAll(confirmed);
    }
    List<Peer> due =
        peers.stream()
            .sorted(NEAREST_FIRST)
            .limit(fanout)
            .filter(peer -> !asked.contains(peer.actor()))
            .toList();
    for (Peer peer : due) {
      asked.add(peer.actor());
      addresses.put(peer.actor(), peer.address());
    }
    List<Peer> relays = due.size() > DIRECT_PEERS_MAX ? cluster.ackRelays() : List.of();
    if (relays.isEmpty()) {
      due.forEach(peer -> sender.requestAck(peer.address(), position()));
    } else {
      askThrough(relays, due, sender);
    }
    fanout += Math.min(fanout, NEW_PEERS_PER_TICK_MAX);
  }

  /// Every wait begins with the same relay for a peer, which reuses their connections. A repeated
  /// request gets another, because the relay may have failed or be unable to reach that peer.
  private void askThrough(List<Peer> relays, List<Peer> peers, Sender sender) {
    var shares = new TreeMap<NodeAddress, List<ActorId>>();
    for (Peer peer : peers) {
      long hash = mix(mix(peer.actor().high(), peer.actor().low()), ticks / REPEAT_TICKS);
      Peer relay = relays.get(Math.floorMod(hash, relays.size()));
      if (relay.actor().equals(peer.actor())) {
        sender.requestAck(peer.address(), position());
      } else {
        shares.computeIfAbsent(relay.address(), _ -> new ArrayList<>()).add(peer.actor());
      }
    }
    shares.forEach((relay, members) ->
        sender.send(relay, new ProgressBody.IndirectAckRequest(position(), members)));
  }

  /// @param address null if a relay has forwarded the confirmation
  void confirm(ActorId peer, @Nullable NodeAddress address) {
    NodeAddress host = address == null ? addresses.get(peer) : address;
    if (host == null) {
      return; // It was forwarded for another wait, and this one has yet to ask that member.
    }
    if (confirmed.add(peer)) {
      replicas.add(host);
    }
    if (outstanding != null) {
      outstanding.remove(peer);
    }
  }

  boolean isSatisfied() {
    return needsAll()
        ? outstanding != null && outstanding.isEmpty()
        : replicas.size() >= goal.replicas();
  }

  Position position() {
    return goal.position();
  }

  long id() {
    return id;
  }

  Effect.WaitEnded result() {
    return new Effect.WaitEnded(id, isSatisfied(), replicas.size());
  }
}
