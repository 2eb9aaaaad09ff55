package dev.verdigris.node.runtime;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.RangeSet;
import dev.verdigris.position.Handover;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.statemachine.NodeStateMachine;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.StoreException;
import java.lang.System.Logger.Level;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Runs the [Handover] of a stopping node, and reports its result.
final class HandoverRunner {
  private static final System.Logger LOG = System.getLogger(HandoverRunner.class.getName());

  private final NodeContext node;
  private final long confirmedAtLastStop;
  private final Map<ActorId, RangeSet> ofEarlierActors;

  /// @param confirmedAtLastStop the version that an earlier [#run] has stored
  /// @param ofEarlierActors what the previous actor of this process has left [#unconfirmed]
  HandoverRunner(
      NodeContext node, long confirmedAtLastStop, Map<ActorId, RangeSet> ofEarlierActors) {
    this.node = node;
    this.confirmedAtLastStop = confirmedAtLastStop;
    this.ofEarlierActors = ofEarlierActors;
  }

  /// Blocks until a peer has confirmed all local versions, none is up, or the deadline has passed. Clients
  /// must no longer write.
  ///
  /// @return a message that describes the writes that only this node may have, or null if there are none
  @Nullable String run(Deadline deadline) throws InterruptedException {
    node.inspect(this::unconfirmed);
    boolean isSafe = node.positions().awaitHandover(deadline);
    if (node.inspect(machine -> machine.handover().isStandalone())) {
      return null;
    }
    Map<ActorId, RangeSet> unconfirmed = node.inspect(this::unconfirmed);
    saveConfirmed(unconfirmed.get(node.actor()));
    return isSafe ? null : report(unconfirmed);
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

  /// See [Handover#unconfirmed].
  Map<ActorId, RangeSet> unconfirmed(NodeStateMachine machine) {
    machine.handover().resume(confirmedAtLastStop, ofEarlierActors);
    return machine.handover().unconfirmed();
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
