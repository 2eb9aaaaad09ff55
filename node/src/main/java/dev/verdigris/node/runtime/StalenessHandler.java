package dev.verdigris.node.runtime;

import dev.verdigris.deletion.KeyComparison;
import dev.verdigris.deletion.LocalRows;
import dev.verdigris.model.ActorId;
import dev.verdigris.net.FailureReason;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import dev.verdigris.node.loop.Inbox;
import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.node.status.ProblemRegistry;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Input;
import java.lang.System.Logger.Level;

/// Reports that this node is stale, and runs the comparison of keys that ends this. The event loop calls
/// it, and never waits.
final class StalenessHandler {
  private static final System.Logger LOG = System.getLogger("verdigris.cluster");

  private final LocalRows rows;
  private final Peers peers;
  private final ProblemRegistry problems;
  private final Inbox inbox;

  /// Runs a comparison with a live member.
  @FunctionalInterface
  interface Peers {
    LocalRows.Outcome compare(KeyComparison comparison, ActorId peer) throws InterruptedException;
  }

  StalenessHandler(LocalRows rows, Peers peers, ProblemRegistry problems, Inbox inbox) {
    this.rows = rows;
    this.peers = peers;
    this.problems = problems;
    this.inbox = inbox;
  }

  void report(Event.Staleness event) {
    if (event.peer() == null) {
      problems.clear(ProblemCode.STALE);
      return;
    }
    String message =
        "this node lacks deletions whose tombstones a peer has collected, so that peer does not"
            + " accept its changes"
            + " until they have compared their keys, which is automatic";
    if (problems.raise(ProblemCode.STALE, message)) {
      LOG.log(Level.INFO, "{0} peer={1}", message, event.peer());
    }
  }

  void compare(Effect.CompareKeys task) {
    Thread.ofVirtual().name("compare-keys").start(() -> run(task));
  }

  private void run(Effect.CompareKeys task) {
    boolean succeeded = false;
    try {
      LocalRows.Outcome outcome = peers.compare(new KeyComparison(task, rows), task.peer());
      LOG.log(
          outcome.undecided() > 0 ? Level.WARNING : Level.INFO,
          "compared keys with a peer; verdigris_discarded_writes lists the rows peer={0}"
              + " removed={1} possibly_revived={2}",
          task.peer(),
          Long.toString(outcome.removed()),
          Long.toString(outcome.undecided()));
      inbox.submit(new Input.HorizonRaised(task.horizon()));
      succeeded = true;
    } catch (InterruptedException | NodeStoppingException _) {
      // The node is stopping, and repeats the comparison after its next start.
    } catch (RuntimeException failure) {
      LOG.log(
          Level.WARNING,
          "cannot compare keys with a peer; will retry reason={0}",
          FailureReason.of(failure));
    } finally {
      inbox.submit(new Input.KeysCompared(succeeded));
    }
  }
}
