package dev.verdigris.node.runtime;

import dev.verdigris.node.lifecycle.NodeException;
import dev.verdigris.node.storage.DatabaseLock;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.sqlite.SqliteException;
import java.io.IOException;
import java.lang.System.Logger.Level;

/// Ends the node's actor, or the node, when going on would do harm, and sees to it that the next
/// start knows.
record ActorResetHandler(DatabaseLock lock, Termination termination) {
  private static final System.Logger LOG = System.getLogger(NodeSupervisor.class.getName());

  /// Has an effect carried out, and ends the actor if that is what it announces.
  void after(Driver driver, Effect effect, long headFound) {
    driver.accept(effect);
    if (effect instanceof Effect.Announce(var event)) {
      told(event, headFound);
    }
  }

  /// Of what the node has announced, some ends the actor.
  ///
  /// @param headFound the last version that the actor had written when the node started
  void told(Event event, long headFound) {
    if (event instanceof Event.HistoryLost) {
      endActor(headFound);
      termination.requestActorEnd();
    } else if (event instanceof Event.LeftBehind(_, _, var fence)) {
      try {
        lock.leaveBehind(fence);
        termination.requestActorEnd();
      } catch (IOException unwritten) { // told again with the next sync
        LOG.log(
            Level.ERROR,
            "the node must begin anew and could not note that reason={0}",
            String.valueOf(unwritten.getMessage()));
      }
    }
  }

  /// Each further transaction might get a version that peers hold another one for, and reach none
  /// of them.
  ///
  /// @param last the last version that it wrote before it can have given out any twice
  private void endActor(long last) {
    try {
      lock.endActor(last);
    } catch (IOException unwritten) {
      LOG.log(
          Level.ERROR,
          "the node must begin as a new actor and could not note that:"
              + " write a word into DATABASE-lock before you start it (docs/operations.md)"
              + " reason={0}",
          String.valueOf(unwritten.getMessage()));
    }
  }

  /// The store has stopped writing.
  void storeStopped(Throwable cause) {
    if (cause instanceof SqliteException failed && failed.isFailedSync()) {
      endActor(Long.MAX_VALUE);
      termination.fail(
          new NodeException(
              "the disk has refused a sync and may have lost"
                  + " transactions: look after it. Started again, the node begins as a"
                  + " new actor",
              failed));
    } else if (cause instanceof SqliteException failed && failed.isFatal()) {
      termination.fail(
          new NodeException(
              "the database can no longer be written: "
                  + failed.message()
                  + ". `verdigris db check` looks for damage; if there"
                  + " is any, give the node a backup or an empty file",
              failed));
    } else {
      termination.fail(cause);
    }
  }
}
