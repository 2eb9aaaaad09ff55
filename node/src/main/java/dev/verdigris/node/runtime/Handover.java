package dev.verdigris.node.runtime;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.Position;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.Peer;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.statemachine.NodeStateMachine;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.StoreException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Lets a stopping node wait until one peer has its writes, because its host may never return. It does not
/// wait if a sync has already shown that, or if no peer is up. See `docs/design/sync.md#stopping`.
final class Handover {
  /// Counts from the beginning of the stop. The process is ended after 45 seconds.
  static final Duration STOP_TIME_MAX = Duration.ofSeconds(35);

  /// Until this long after its start, a node that has written may still find its first peer.
  private static final Duration JOIN_TIME = Duration.ofSeconds(2);

  private static final Duration SYNC_PAUSE = Duration.ofMillis(200);
  private static final System.Logger LOG = System.getLogger(Handover.class.getName());

  private final NodeContext node;
  private final long confirmedAtLastStop;
  private final Map<ActorId, RangeSet> ofEarlierActors;

  /// @param confirmedAtLastStop the version that an earlier [#run] has stored
  /// @param ofEarlierActors what the previous actor of this process has left [#unconfirmed]
  Handover(NodeContext node, long confirmedAtLastStop, Map<ActorId, RangeSet> ofEarlierActors) {
    this.node = node;
    this.confirmedAtLastStop = confirmedAtLastStop;
    this.ofEarlierActors = ofEarlierActors;
  }

  /// Blocks until a peer has confirmed all local versions, none is up, or the deadline has passed. Clients
  /// must no longer write.
  ///
  /// @return a message that describes the writes that only this node may have, or null if there are none
  @Nullable String run(Deadline deadline) throws InterruptedException {
    awaitPeer(deadline.orWhen(() -> !isWorthWaiting()));
    boolean isStandalone =
        node.inspect(machine -> machine.peers().isEmpty() && !machine.isIsolated());
    if (isStandalone) {
      return null;
    }
    Map<ActorId, RangeSet> unconfirmed = node.inspect(this::unconfirmed);
    saveConfirmed(unconfirmed.get(node.actor()));
    return report(unconfirmed);
  }

  /// Lets the next run report the same writes if it meets no peer, and no others.
  private void saveConfirmed(@Nullable RangeSet ownUnconfirmed) {
    long head =
        node.store().versionVector().getOrDefault(node.actor(), ActorVersions.EMPTY).head().value();
    long confirmed = ownUnconfirmed == null ? head : ownUnconfirmed.ranges().getFirst().first() - 1;
    try {
      if (confirmed != confirmedAtLastStop) {
        node.store().saveConfirmedVersion(confirmed);
      }
    } catch (StoreException | SqliteException _) {
      // The store reports a full disk itself. The older value only makes the next run report more.
    }
  }

  /// Returns the versions that only this node may have. The database does not record which actors it had in
  /// earlier runs, so those of any departed actor count, but only while a peer is up to confirm them.
  Map<ActorId, RangeSet> unconfirmed(NodeStateMachine machine) {
    RangeSet confirmedEarlier =
        confirmedAtLastStop == 0 ? RangeSet.EMPTY : RangeSet.of(1, confirmedAtLastStop);
    Map<ActorId, RangeSet> versions =
        machine.confirmedVersions().unconfirmed(confirmedEarlier, ofEarlierActors);
    List<ActorId> peers = peers(machine);
    versions
        .keySet()
        .removeIf(
            actor ->
                !actor.equals(node.actor())
                    && !ofEarlierActors.containsKey(actor)
                    && (peers.isEmpty() || peers.contains(actor)));
    return versions;
  }

  /// This node's previous actor can still be listed at its address.
  private static List<ActorId> peers(NodeStateMachine machine) {
    return machine.peers().stream()
        .filter(peer -> !peer.address().equals(machine.self().address()))
        .map(Peer::actor)
        .toList();
  }

  private void awaitPeer(Deadline deadline) throws InterruptedException {
    try {
      if (!deadline.hasPassed()) {
        node.positions()
            .awaitReplicated(node.inspect(this::unconfirmedPositions), false, 1, deadline);
      }
      // Reissued and restored versions have no epoch, so only a peer's state confirms them.
      while (!deadline.hasPassed()
          && node.positions().awaitSync(deadline)
          && !deadline.hasPassed()) {
        Thread.sleep(SYNC_PAUSE);
      }
    } catch (WaitFailedException _) {
      // The caller reports what is still unconfirmed.
    }
  }

  private List<Position> unconfirmedPositions(NodeStateMachine machine) {
    var positions = new ArrayList<Position>();
    unconfirmed(machine)
        .forEach(
            (actor, versions) -> {
              for (Epoch epoch : machine.forks().epochs(actor)) {
                RangeSet ofEpoch = versions.intersect(RangeSet.of(epoch.first(), epoch.last()));
                if (!ofEpoch.isEmpty()) {
                  positions.add(new Position(actor, epoch.id(), ofEpoch.ranges().getLast().last()));
                }
              }
            });
    return positions;
  }

  private boolean isWorthWaiting() {
    boolean mayFindPeer =
        !node.catchUp().isReady() && node.catchUp().elapsed().compareTo(JOIN_TIME) < 0;
    try {
      return node.inspect(
          machine ->
              !unconfirmed(machine).isEmpty()
                  && (!peers(machine).isEmpty() || (mayFindPeer && machine.isIsolated())));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private @Nullable String report(Map<ActorId, RangeSet> versions) {
    if (versions.isEmpty()) {
      return null;
    }
    versions.forEach(
        (actor, numbers) ->
            LOG.log(
                Level.WARNING,
                "stopping with writes that no peer has confirmed; keep the database until this node"
                    + " has rejoined transactions={0} actor={1} versions={2} database={3}",
                Long.toString(numbers.count()),
                actor,
                numbers,
                node.settings().storage().database()));
    return "no other node has confirmed "
        + versions.values().stream().mapToLong(RangeSet::count).sum()
        + " of its transactions, which may exist only in "
        + node.settings().storage().database().toAbsolutePath()
        + "; start the node again while a peer is up, before you delete that file";
  }
}
