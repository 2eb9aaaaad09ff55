package dev.verdigris.position;

import dev.verdigris.fork.ForkDetector;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Position;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.ProgressBody;
import dev.verdigris.protocol.TimerKey;
import dev.verdigris.protocol.WaitGoal;
import dev.verdigris.versionvector.ProvisionalVersions;
import dev.verdigris.versionvector.VersionVectorView;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Tracks the waits of this node's clients, and the positions that peers want acknowledged. It does
/// nothing, and sends nothing, while no client in the cluster waits.
///
/// The driver limits the number of local waits, and ends them with [#cancel] at their deadlines.
public final class PositionWaits {
  static final Duration TICK = Duration.ofMillis(200);

  /// The most positions that peers may wait for. Further requests are ignored until they are repeated.
  static final int REQUESTED_MAX = 16_384;

  /// A request that is not repeated is forgotten after between one and two times this many ticks.
  private static final int REQUEST_TICKS = 2 * ReplicaWait.REPEAT_TICKS;

  private final ClusterView cluster;
  private final Sender sender = new Sender();
  private final AckRelay relay = new AckRelay(sender);
  private final RecoveryBarriers barriers;
  private final AppliedPositions applied;

  /// The positions that each local wait still needs. It is queued in `awaited` under the first.
  private final Map<Long, Deque<Position>> reads = new TreeMap<>();

  private final PendingPositions<Long> awaited = new PendingPositions<>();
  private final Map<Long, ReplicaWait> writes = new TreeMap<>();
  private final PendingPositions<ReplicaWait> unconfirmed = new PendingPositions<>();
  private PendingPositions<NodeAddress> requested = new PendingPositions<>();
  private PendingPositions<NodeAddress> requestedEarlier = new PendingPositions<>();
  private boolean isTicking;

  /// Whether some position has been missing at the end of every step since the last tick.
  private boolean isStalled;

  private int ticks;

  public PositionWaits(
      ClusterView cluster,
      VersionVectorView versions,
      ProvisionalVersions provisional,
      ForkDetector forks) {
    this.cluster = cluster;
    barriers = new RecoveryBarriers(cluster, versions, forks, sender);
    applied = new AppliedPositions(versions, provisional, forks, barriers);
  }

  /// Begins a wait, which ends with an [Effect.WaitEnded].
  public void begin(long id, WaitGoal goal, Consumer<? super Effect> out) {
    switch (goal) {
      case WaitGoal.Applied(var positions) -> {
        reads.put(id, new ArrayDeque<>(positions));
        advanceRead(id, out);
      }
      case WaitGoal.Synced _, WaitGoal.HandedOver _ ->
          throw new IllegalArgumentException("the goal is not a position: " + goal);
      case WaitGoal.Replicated replicated -> {
        var wait = new ReplicaWait(id, replicated);
        writes.put(id, wait);
        unconfirmed.add(wait.position(), wait);
        wait.ask(cluster, sender);
        endIfSatisfied(wait, out);
      }
    }
  }

  private void advanceRead(long id, Consumer<? super Effect> out) {
    Deque<Position> remaining = Objects.requireNonNull(reads.get(id));
    while (!remaining.isEmpty() && applied.contains(remaining.getFirst())) {
      remaining.removeFirst();
    }
    if (remaining.isEmpty()) {
      reads.remove(id);
      out.accept(new Effect.WaitEnded(id, true, 0));
    } else {
      awaited.add(remaining.getFirst(), id);
    }
  }

  private void endIfSatisfied(ReplicaWait wait, Consumer<? super Effect> out) {
    if (wait.isSatisfied()) {
      cancel(wait.id(), out);
    }
  }

  /// Ends a wait, unless it has already ended.
  public void cancel(long id, Consumer<? super Effect> out) {
    Deque<Position> remaining = reads.remove(id);
    if (remaining != null) {
      awaited.remove(remaining.getFirst(), id);
      out.accept(new Effect.WaitEnded(id, false, 0));
    }
    ReplicaWait wait = writes.remove(id);
    if (wait != null) {
      unconfirmed.remove(wait.position(), wait);
      out.accept(wait.result());
    }
  }

  /// Handles a message from a member of this cluster.
  public void onMessage(Identity from, ProgressBody body, Consumer<? super Effect> out) {
    switch (body) {
      case ProgressBody.AckRequest(var positions) -> {
        for (Position position : positions) {
          requestedEarlier.remove(position, from.address());
          if (requested.size() < REQUESTED_MAX) {
            requested.add(position, from.address());
          }
        }
      }
      case ProgressBody.Ack(var positions) -> {
        for (Position position : positions) {
          confirm(position, List.of(from.actor()), from.address(), out);
          relay.onAck(from.actor(), position);
        }
      }
      case ProgressBody.IndirectAckRequest request ->
          relay.onRequest(from.address(), request, cluster.peers());
      case ProgressBody.ForwardedAcks(var position, var members) ->
          confirm(position, members, null, out);
      case ProgressBody.RecoveryRequest request -> barriers.onRequest(from, request);
      case ProgressBody.RecoveryReport report -> barriers.onReport(from, report);
    }
  }

  private void confirm(
      Position position,
      List<ActorId> members,
      @Nullable NodeAddress address,
      Consumer<? super Effect> out) {
    for (ReplicaWait wait : unconfirmed.at(position)) {
      members.forEach(member -> wait.confirm(member, address));
      endIfSatisfied(wait, out);
    }
  }

  /// Handles [TimerKey.WaitTick].
  ///
  /// @return whether a position has been missing for so long that the node should sync soon
  public boolean tick(Consumer<? super Effect> out) {
    isTicking = false;
    if (++ticks % REQUEST_TICKS == 0) {
      requestedEarlier = requested;
      requested = new PendingPositions<>();
    }
    barriers.tick();
    relay.tick();
    for (ReplicaWait wait : List.copyOf(writes.values())) {
      wait.ask(cluster, sender);
      endIfSatisfied(wait, out);
    }
    boolean wasStalled = isStalled;
    isStalled = true;
    return wasStalled;
  }

  /// Ends a step.
  public void flush(Consumer<? super Effect> out) {
    if (awaitsApplied()) {
      awaited.drain(applied::contains, (_, id) -> advanceRead(id, out));
      requested.drain(applied::containsCopiesOfLiveMembers, this::acknowledge);
      requestedEarlier.drain(applied::containsCopiesOfLiveMembers, this::acknowledge);
    }
    isStalled &= awaitsApplied();
    sender.flush(cluster.self(), out);
    if (!isTicking && (awaitsApplied() || !writes.isEmpty() || relay.isBusy())) {
      isTicking = true;
      out.accept(new Effect.StartTimer(new TimerKey.WaitTick(), TICK));
    }
  }

  private void acknowledge(Position position, NodeAddress to) {
    if (applied.contains(position)
        || cluster.peers().stream().anyMatch(peer -> peer.address().equals(to))) {
      sender.ack(to, position);
    }
  }

  /// Returns whether a client waits for peers to store a position.
  public boolean awaitsReplicas() {
    return !writes.isEmpty();
  }

  /// Returns whether a client or a peer waits for this node to apply a position.
  public boolean awaitsApplied() {
    return !awaited.isEmpty() || !requested.isEmpty() || !requestedEarlier.isEmpty();
  }
}
