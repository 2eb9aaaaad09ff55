package dev.verdigris.node.runtime;

import dev.verdigris.model.ActorId;
import dev.verdigris.net.FailureReason;
import dev.verdigris.node.lifecycle.NodeException;
import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.node.status.ProblemRegistry;
import dev.verdigris.node.storage.DatabaseLock;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.sqlite.SqliteException;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Ends the current actor, or fails the node, when continuing would be unsafe, and records this in
/// the lock file for the next start.
///
/// @param lockWriter writes the lock file, so that the event loop never waits for the disk
record ActorResetHandler(
    DatabaseLock lock, Executor lockWriter, Termination termination, ProblemRegistry problems) {
  /// Further writes are discarded: each of those that are waiting ends the actor.
  private static final int WRITES_WAITING_MAX = 16;

  private static final System.Logger LOG = System.getLogger(NodeSupervisor.class.getName());

  /// Returns a `lockWriter`, which must be closed before the lock.
  static ExecutorService newLockWriter() {
    return new ThreadPoolExecutor(
        0,
        1,
        0,
        TimeUnit.SECONDS,
        new ArrayBlockingQueue<>(WRITES_WAITING_MAX),
        Thread.ofVirtual().name("lock-writer").factory(),
        new ThreadPoolExecutor.DiscardPolicy());
  }

  /// Executes an effect, and ends the actor if the effect announces an event that requires it.
  void execute(Driver driver, Effect effect, long initialHead) {
    driver.accept(effect);
    if (effect instanceof Effect.EmitEvent(var event)) {
      onEvent(event, initialHead);
    }
  }

  /// Ends the actor if `event` requires it.
  ///
  /// @param initialHead the last version that the actor had written when the node started
  void onEvent(Event event, long initialHead) {
    if (event instanceof Event.HistoryLost) {
      endActorInBackground(initialHead);
    } else if (event instanceof Event.ActorForked(_, var isSelf) && isSelf
        || event instanceof Event.DuplicateActorId) {
      problems.raise(
          ProblemCode.DUPLICATE_ACTOR,
          "another copy of this database has used the same actor ID; the node is restarting as a"
              + " new actor");
      endActorInBackground(Long.MAX_VALUE);
    } else if (event instanceof Event.ForkRecovery(var unresolved)) {
      reportRecovery(unresolved);
    }
  }

  private void endActorInBackground(long lastSafeVersion) {
    lockWriter.execute(() -> {
      endActor(lastSafeVersion);
      termination.requestActorEndAfterFork();
    });
  }

  private void reportRecovery(List<ActorId> unresolved) {
    if (unresolved.isEmpty()) {
      problems.clear(ProblemCode.DUPLICATE_ACTOR);
    } else {
      problems.raise(
          ProblemCode.DUPLICATE_ACTOR,
          "two copies of a database have written as actor "
              + unresolved.getFirst()
              + "; nodes may differ until their transactions have been reissued, which is"
              + " automatic");
    }
  }

  /// Records that the actor must not write again. A further transaction could reuse a version
  /// number that peers already have, and would then never be replicated.
  ///
  /// @param lastSafeVersion the last version written before any version number can have been reused
  private void endActor(long lastSafeVersion) {
    try {
      lock.endActor(lastSafeVersion);
    } catch (IOException failure) {
      LOG.log(
          Level.ERROR,
          "the node must restart as a new actor but could not record this in its lock file; write"
              + " any text to DATABASE-lock before starting it again (see"
              + " docs/operations/recovery.md) reason={0}",
          FailureReason.of(failure));
    }
  }

  /// Fails the node because the store has stopped writing.
  void storeStopped(Throwable cause) {
    if (cause instanceof SqliteException failed && failed.isFailedSync()) {
      endActor(Long.MAX_VALUE);
      termination.fail(
          new NodeException(
              "fsync failed, so committed transactions may have been lost; check the disk. The node"
                  + " will use a new actor ID when it is started again",
              failed));
    } else if (cause instanceof SqliteException failed && failed.isFatal()) {
      termination.fail(
          new NodeException(
              "the database can no longer be written: "
                  + failed.message()
                  + ". Run `verdigris db check`; if it finds corruption, restore a backup or start"
                  + " the node with an empty database",
              failed));
    } else {
      termination.fail(cause);
    }
  }
}
