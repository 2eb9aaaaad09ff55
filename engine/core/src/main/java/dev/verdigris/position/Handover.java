package dev.verdigris.position;

import dev.verdigris.fork.ForkDetector;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorRecord;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.Position;
import dev.verdigris.model.ProvisionalState;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Peer;
import dev.verdigris.protocol.TimerKey;
import dev.verdigris.protocol.WaitGoal;
import dev.verdigris.sync.PeerVersions;
import dev.verdigris.time.Moment;
import dev.verdigris.versionvector.ProvisionalVersions;
import dev.verdigris.versionvector.VersionVectorView;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Lets a stopping node wait until other nodes have all its versions, because its host may never return.
///
/// The versions of all actors count, since this node may have the last copy of any. A peer confirms them
/// only with a state that it has sent after the stop began, while it is a live member and is not stopping
/// itself. See `docs/design/sync.md#stopping`.
public final class Handover {
  /// The driver cancels the wait this long after the stop began. The process is ended after 45 seconds.
  public static final Duration STOP_TIME_MAX = Duration.ofSeconds(35);

  /// Until this long after its start, a node may still find its first peer.
  private static final Duration JOIN_TIME = Duration.ofSeconds(2);

  private static final Duration TICK = Duration.ofMillis(100);

  private final ClusterView cluster;
  private final Supplier<List<Peer>> neighbors;
  private final VersionVectorView versions;
  private final ProvisionalVersions provisional;
  private final ForkDetector forks;
  private final Sender sender = new Sender();

  /// The versions that no member of `confirmers` has shown.
  private final SortedMap<ActorId, RangeSet> remaining = new TreeMap<>();

  private final Set<ActorId> confirmers = new TreeSet<>();
  private final Set<ActorId> stoppingPeers = new TreeSet<>();
  private Moment startedAt = Moment.START;
  private boolean isStopping;

  /// Null unless the driver waits.
  private @Nullable Long waitId;

  /// @param neighbors returns the peers with which this node syncs
  public Handover(
      ClusterView cluster,
      Supplier<List<Peer>> neighbors,
      VersionVectorView versions,
      ProvisionalVersions provisional,
      ForkDetector forks) {
    this.cluster = cluster;
    this.neighbors = neighbors;
    this.versions = versions;
    this.provisional = provisional;
    this.forks = forks;
  }

  /// Records when the node has started.
  public void start(Moment now) {
    startedAt = now;
  }

  /// Begins the wait for [WaitGoal.HandedOver]. The caller starts a round of sync now and at each tick.
  public void begin(long id) {
    waitId = id;
    isStopping = true;
    discardConfirmations();
  }

  /// Extends the wait to the versions that this node has just committed, reissued or merged from a file.
  /// Those that it receives meanwhile do not count, because their sender has them.
  public void onVersionsCreated() {
    if (isWaiting()) {
      discardConfirmations();
    }
  }

  private void discardConfirmations() {
    confirmers.clear();
    for (ActorRecord record : versions.records()) {
      remaining.put(record.actor(), record.versions().completeVersions());
    }
    remaining.values().removeIf(RangeSet::isEmpty);
  }

  /// Schedules the next [TimerKey.HandoverTick].
  public static void startTimer(Consumer<? super Effect> out) {
    out.accept(new Effect.StartTimer(new TimerKey.HandoverTick(), TICK));
  }

  /// Records the result of a sync session that was opened after [#begin].
  public void onPeerVersions(PeerVersions state) {
    if (!isWaiting()) {
      return;
    }
    if (state.isStopping()) {
      stoppingPeers.add(state.peer());
    } else {
      stoppingPeers.remove(state.peer());
      confirm(state);
      promptToSync(state.peer());
    }
  }

  private void confirm(PeerVersions state) {
    ProvisionalState local = provisional.state();
    for (var entry : remaining.entrySet()) {
      ActorId actor = entry.getKey();
      // The peer may lack cells of such a version that this node has.
      RangeSet incomplete = state.provisional().listed(actor).minus(local.listed(actor));
      RangeSet rest = entry.getValue().minus(state.stored().apply(actor).minus(incomplete));
      if (!rest.equals(entry.getValue())) {
        entry.setValue(rest);
        confirmers.add(state.peer());
      }
    }
    remaining.values().removeIf(RangeSet::isEmpty);
  }

  /// A peer syncs early while it is asked to acknowledge a position that it is missing. Reissued and
  /// restored versions have no epoch, but the request has that effect for them too.
  private void promptToSync(ActorId peer) {
    if (remaining.isEmpty()) {
      return;
    }
    ActorId actor = remaining.firstKey();
    long version = remaining.firstEntry().getValue().ranges().getLast().last();
    long epoch =
        forks.epochs(actor).stream()
            .filter(each -> each.first() <= version && version <= each.last())
            .mapToLong(Epoch::id)
            .findFirst()
            .orElse(Epoch.LEGACY_ID);
    neighbors.get().stream()
        .filter(each -> each.actor().equals(peer))
        .forEach(each -> sender.requestAck(each.address(), new Position(actor, epoch, version)));
  }

  /// Ends a step, and the wait if it has succeeded or cannot succeed.
  public void flush(Moment now, Consumer<? super Effect> out) {
    if (waitId == null) {
      return;
    }
    if (!confirmers.stream().allMatch(this::canConfirm)) {
      discardConfirmations();
    }
    sender.flush(cluster.self(), out);
    boolean awaitsPeer = !remaining.isEmpty() || awaitsReissue();
    if (!awaitsPeer || !mayGetConfirmation(now)) {
      cancel(waitId, out);
    }
  }

  private boolean canConfirm(ActorId member) {
    return !stoppingPeers.contains(member)
        && cluster.peers().stream().anyMatch(peer -> peer.actor().equals(member));
  }

  /// If the local actor has forked, only the next actor reissues.
  private boolean awaitsReissue() {
    List<ActorId> unresolved = forks.stats().unresolved();
    return !unresolved.isEmpty() && !unresolved.contains(cluster.self().actor());
  }

  private boolean mayGetConfirmation(Moment now) {
    if (cluster.isJoining() && cluster.isIsolated()) {
      return now.since(startedAt).compareTo(JOIN_TIME) < 0;
    }
    // This node's previous actor can still be listed at its address.
    return neighbors.get().stream()
        .filter(peer -> !peer.address().equals(cluster.self().address()))
        .anyMatch(peer -> !stoppingPeers.contains(peer.actor()));
  }

  /// Ends the wait, unless it has already ended.
  public void cancel(long id, Consumer<? super Effect> out) {
    if (waitId != null && waitId == id) {
      waitId = null;
      addContestedVersions();
      boolean isStandalone = cluster.peers().isEmpty() && !cluster.isIsolated();
      out.accept(new Effect.StopTimer(new TimerKey.HandoverTick()));
      out.accept(new Effect.WaitEnded(id, isStandalone || remaining.isEmpty(), 0));
    }
  }

  /// A peer's version with a contested number may be another transaction. Only its reissue can be confirmed.
  private void addContestedVersions() {
    for (ActorId actor : forks.stats().unresolved()) {
      RangeSet contested = forks.contested(actor).intersect(versions.get(actor).completeVersions());
      if (!contested.isEmpty()) {
        remaining.merge(actor, contested, RangeSet::plus);
      }
    }
  }

  public boolean isWaiting() {
    return waitId != null;
  }

  /// Returns whether the wait has begun, even if it has ended since.
  public boolean isStopping() {
    return isStopping;
  }

  /// Returns the versions that only this node may have, once the wait has ended.
  public SortedMap<ActorId, RangeSet> unconfirmed() {
    return new TreeMap<>(remaining);
  }
}
