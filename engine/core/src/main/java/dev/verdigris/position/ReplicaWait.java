package dev.verdigris.position;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Position;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Peer;
import dev.verdigris.protocol.WaitGoal;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// One client's wait until peers have stored a position. It asks the nearest peers first, and twice
/// as many after each tick.
final class ReplicaWait {
  /// How many more peers than needed are asked at first, so that a slow one does not delay the client.
  private static final int SPARE_PEERS = 2;

  /// A request is repeated after this many ticks, because it or its acknowledgment may be lost.
  static final int REPEAT_TICKS = 5;

  private static final Comparator<Peer> NEAREST_FIRST =
      Comparator.comparing(Peer::suspected)
          .thenComparing(peer -> Objects.requireNonNullElse(peer.rttMin(), Duration.ofDays(1)));

  private final long id;
  private final WaitGoal.Replicated goal;
  private final Set<ActorId> asked = new TreeSet<>();
  private final Set<ActorId> confirmed = new TreeSet<>();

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
  void ask(List<Peer> peers, boolean isJoining, Sender sender) {
    if (needsAll() && !isJoining) {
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
    for (Peer peer : peers.stream().sorted(NEAREST_FIRST).limit(fanout).toList()) {
      if (asked.add(peer.actor())) {
        sender.requestAck(peer.address(), goal.position());
      }
    }
    fanout = Math.min(2 * fanout, Integer.MAX_VALUE);
  }

  void confirm(ActorId peer) {
    confirmed.add(peer);
    if (outstanding != null) {
      outstanding.remove(peer);
    }
  }

  boolean isSatisfied() {
    return needsAll()
        ? outstanding != null && outstanding.isEmpty()
        : confirmed.size() >= goal.replicas();
  }

  Position position() {
    return goal.position();
  }

  long id() {
    return id;
  }

  Effect.WaitEnded result() {
    return new Effect.WaitEnded(id, isSatisfied(), confirmed.size());
  }
}
