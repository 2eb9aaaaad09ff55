package dev.verdigris.position;

import dev.verdigris.fork.ForkDetector;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.Position;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Peer;
import dev.verdigris.protocol.TimerKey;
import dev.verdigris.protocol.WaitGoal;
import dev.verdigris.sync.ConfirmedVersions;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Lets a stopping node wait until one peer has its writes, because its host may never return. It does not
/// wait if a sync has already shown that, or if no peer is up. See `docs/design/sync.md#stopping`.
public final class Handover {
  /// The driver cancels the wait this long after the stop began. The process is ended after 45 seconds.
  public static final Duration STOP_TIME_MAX = Duration.ofSeconds(35);

  /// Until this long after its start, a node that has written may still find its first peer.
  private static final Duration JOIN_TIME = Duration.ofSeconds(2);

  private final ClusterView cluster;
  private final ConfirmedVersions confirmed;
  private final ForkDetector forks;
  private final Sender sender = new Sender();
  private final List<ReplicaWait> requests = new ArrayList<>();
  private RangeSet confirmedEarlier = RangeSet.EMPTY;
  private Map<ActorId, RangeSet> ofEarlierActors = Map.of();
  private Moment startedAt = Moment.START;

  /// Null unless the driver waits.
  private @Nullable Long waitId;

  public Handover(ClusterView cluster, ConfirmedVersions confirmed, ForkDetector forks) {
    this.cluster = cluster;
    this.confirmed = confirmed;
    this.forks = forks;
  }

  public void start(Moment now) {
    startedAt = now;
  }

  /// Adds what earlier runs knew.
  ///
  /// @param confirmedAtLastStop the last own version that peers had confirmed when this actor last stopped
  /// @param ofEarlierActors what the previous actor of this process has left [#unconfirmed]
  public void resume(long confirmedAtLastStop, Map<ActorId, RangeSet> ofEarlierActors) {
    confirmedEarlier =
        confirmedAtLastStop == 0 ? RangeSet.EMPTY : RangeSet.of(1, confirmedAtLastStop);
    this.ofEarlierActors = ofEarlierActors;
  }

  /// Begins the wait for [WaitGoal.HandedOver].
  public void begin(long id, Moment now, Consumer<? super Effect> out) {
    waitId = id;
    unconfirmed().forEach(this::requestAcknowledgments);
    flush(now, out);
    if (tick(out)) {
      out.accept(new Effect.StartTimer(new TimerKey.HandoverTick(), Duration.ZERO));
    }
  }

  private void requestAcknowledgments(ActorId actor, RangeSet versions) {
    for (Epoch epoch : forks.epochs(actor)) {
      RangeSet ofEpoch = versions.intersect(RangeSet.of(epoch.first(), epoch.last()));
      if (!ofEpoch.isEmpty()) {
        var last = new Position(actor, epoch.id(), ofEpoch.ranges().getLast().last());
        requests.add(new ReplicaWait(0, new WaitGoal.Replicated(last, 1)));
      }
    }
  }

  /// Handles [TimerKey.HandoverTick].
  ///
  /// @return whether to start a round of sync. Reissued and restored versions have no epoch, so only a
  ///     peer's state confirms them
  public boolean tick(Consumer<? super Effect> out) {
    if (waitId == null) {
      return false;
    }
    Map<ActorId, RangeSet> versions = unconfirmed();
    requests.removeIf(request -> !contains(versions, request.position()));
    requests.forEach(request -> request.ask(cluster, sender));
    sender.flush(cluster.self(), out);
    out.accept(new Effect.StartTimer(new TimerKey.HandoverTick(), PositionWaits.TICK));
    return requests.isEmpty();
  }

  private static boolean contains(Map<ActorId, RangeSet> versions, Position position) {
    return versions
        .getOrDefault(position.actor(), RangeSet.EMPTY)
        .intersects(position.version(), position.version());
  }

  /// Ends a step.
  public void flush(Moment now, Consumer<? super Effect> out) {
    if (waitId != null && !isWorthWaiting(now)) {
      cancel(waitId, out);
    }
  }

  private boolean isWorthWaiting(Moment now) {
    boolean mayFindPeer =
        cluster.isJoining()
            && cluster.isIsolated()
            && now.since(startedAt).compareTo(JOIN_TIME) < 0;
    return !unconfirmed().isEmpty() && (!peers().isEmpty() || mayFindPeer);
  }

  /// Ends the wait, unless it has already ended.
  public void cancel(long id, Consumer<? super Effect> out) {
    if (waitId != null && waitId == id) {
      waitId = null;
      out.accept(new Effect.StopTimer(new TimerKey.HandoverTick()));
      out.accept(new Effect.WaitEnded(id, isStandalone() || unconfirmed().isEmpty(), 0));
    }
  }

  public boolean isWaiting() {
    return waitId != null;
  }

  /// Returns whether this node neither has a peer nor expects one.
  public boolean isStandalone() {
    return cluster.peers().isEmpty() && !cluster.isIsolated();
  }

  /// Returns the versions that only this node may have. The database does not record which actors it had in
  /// earlier runs, so those of any departed actor count, but only while a peer is up to confirm them.
  public SortedMap<ActorId, RangeSet> unconfirmed() {
    SortedMap<ActorId, RangeSet> versions =
        confirmed.unconfirmed(confirmedEarlier, ofEarlierActors);
    List<ActorId> peers = peers();
    versions
        .keySet()
        .removeIf(
            actor ->
                !actor.equals(cluster.self().actor())
                    && !ofEarlierActors.containsKey(actor)
                    && (peers.isEmpty() || peers.contains(actor)));
    return versions;
  }

  /// This node's previous actor can still be listed at its address.
  private List<ActorId> peers() {
    return cluster.peers().stream()
        .filter(peer -> !peer.address().equals(cluster.self().address()))
        .map(Peer::actor)
        .toList();
  }
}
