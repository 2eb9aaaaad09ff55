package dev.verdigris.node.runtime;

import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.Position;
import dev.verdigris.model.RangeSet;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import dev.verdigris.statemachine.NodeStateMachine;
import dev.verdigris.store.Deadline;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Lets a stopping node wait until one peer has its writes, because its host may never return. It does not
/// wait if a sync has already shown that, or if no peer is up. See `docs/design/sync.md#stopping`.
final class Handover {
  /// Counts from the beginning of the stop. The process is ended after 45 seconds.
  static final Duration STOP_TIME_MAX = Duration.ofSeconds(35);

  /// Until this long after its start, a node that has written may still find its first peer.
  private static final Duration JOIN_TIME = Duration.ofSeconds(2);

  private static final System.Logger LOG = System.getLogger(Handover.class.getName());

  private final NodeContext node;
  private final long initialHead;

  /// @param initialHead the last local version when the actor started
  Handover(NodeContext node, long initialHead) {
    this.node = node;
    this.initialHead = initialHead;
  }

  /// Blocks until a peer has confirmed all local versions, none is up, or the deadline has passed. Clients
  /// must no longer write.
  ///
  /// @return a message that describes the writes that only this node may have, or null if there are none
  @Nullable String run(Deadline deadline) throws InterruptedException {
    try {
      DbVersion head = node.inspect(machine -> machine.versionsOf(node.actor()).head());
      List<Position> unconfirmed = node.inspect(machine -> unconfirmedPositions(machine, head));
      if (unconfirmed.isEmpty() || awaitPeer(unconfirmed, head, deadline)) {
        return null;
      }
      boolean isStandalone =
          node.inspect(machine -> machine.peers().isEmpty() && !machine.isIsolated());
      return isStandalone ? null : report(node.inspect(machine -> unconfirmed(machine, head)));
    } catch (NodeStoppingException _) {
      return null; // The event loop has failed, and the node reports that.
    }
  }

  private List<Position> unconfirmedPositions(NodeStateMachine machine, DbVersion head) {
    RangeSet unconfirmed = unconfirmed(machine, head);
    var positions = new ArrayList<Position>();
    for (Epoch epoch : machine.forks().epochs(node.actor())) {
      long last = Math.min(epoch.last(), head.value());
      if (epoch.first() <= last && unconfirmed.intersects(epoch.first(), last)) {
        positions.add(new Position(node.actor(), epoch.id(), last));
      }
    }
    return positions;
  }

  private boolean awaitPeer(List<Position> positions, DbVersion head, Deadline deadline) {
    if (!mayReachPeer(head)) {
      return false;
    }
    try {
      node.positions()
          .awaitReplicated(positions, false, 1, deadline.orWhen(() -> !mayReachPeer(head)));
      return true;
    } catch (WaitFailedException _) {
      return false;
    }
  }

  private boolean mayReachPeer(DbVersion head) {
    boolean mayFindPeer =
        head.value() > initialHead
            && !node.catchUp().isReady()
            && node.catchUp().elapsed().compareTo(JOIN_TIME) < 0;
    try {
      return node.inspect(
          machine -> !machine.peers().isEmpty() || (mayFindPeer && machine.isIsolated()));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /// A node that has met no peer cannot judge the writes of earlier runs, which have reported their own.
  /// Its members are then those of the last run, and it would wait for them even if all have stopped.
  private RangeSet unconfirmed(NodeStateMachine machine, DbVersion head) {
    RangeSet unconfirmed = machine.confirmedVersions().unconfirmed(head);
    return machine.confirmedVersions().hasPeerState()
        ? unconfirmed
        : unconfirmed.minus(0, initialHead);
  }

  private @Nullable String report(RangeSet versions) {
    if (versions.isEmpty()) {
      return null;
    }
    LOG.log(
        Level.WARNING,
        "stopping with writes that no peer has confirmed; keep the database until this node has"
            + " rejoined transactions={0} actor={1} versions={2} database={3}",
        Long.toString(versions.count()),
        node.actor(),
        versions,
        node.settings().storage().database());
    return "no other node has confirmed "
        + versions.count()
        + " of its transactions, which may exist only in "
        + node.settings().storage().database().toAbsolutePath()
        + "; start the node again while a peer is up, before you delete that file";
  }
}
