package dev.verdigris.node.runtime;

import dev.verdigris.model.ActorId;
import dev.verdigris.net.FailureReason;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import dev.verdigris.node.loop.Inbox;
import dev.verdigris.node.verify.ReplicaVerifier;
import dev.verdigris.protocol.Input;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Executes [dev.verdigris.protocol.Effect.RepairRows]. The event loop calls it, and never waits.
final class RepairRunner {
  private static final Duration RETRY_PAUSE_MIN = Duration.ofSeconds(1);
  private static final Duration RETRY_PAUSE_MAX = Duration.ofMinutes(5);
  private static final System.Logger LOG = System.getLogger("verdigris.cluster");

  private final ReplicaVerifier verifier;
  private final Inbox inbox;

  /// Delays the report of a failure, and with it the next repair. Repairs do not overlap.
  private Duration retryPause = RETRY_PAUSE_MIN;

  RepairRunner(ReplicaVerifier verifier, Inbox inbox) {
    this.verifier = verifier;
    this.inbox = inbox;
  }

  void start(ActorId peer) {
    Thread.ofVirtual().name("repair-rows").start(() -> run(peer));
  }

  private void run(ActorId peer) {
    LOG.log(
        Level.INFO,
        "comparing rows with a peer, because a sync depended on transactions that no peer offers"
            + " peer={0}",
        peer);
    try {
      String failure = repair(peer);
      if (failure == null) {
        retryPause = RETRY_PAUSE_MIN;
      } else {
        LOG.log(
            Level.WARNING,
            "cannot complete the rows of an interrupted sync; their position tokens wait until a"
                + " retry succeeds peer={0} reason={1}",
            peer,
            failure);
        Thread.sleep(retryPause);
        retryPause = Collections.min(List.of(retryPause.multipliedBy(2), RETRY_PAUSE_MAX));
      }
      inbox.submit(new Input.RowsRepaired(failure == null));
    } catch (InterruptedException | NodeStoppingException _) {
      // The node is stopping, and repeats the repair after its next start.
    }
  }

  /// Returns why the repair has failed, or null.
  private @Nullable String repair(ActorId peer) throws InterruptedException {
    try {
      return verifier.repairFrom(peer)
          ? null
          : "the comparison ended early or left a difference; run `verdigris cluster verify`";
    } catch (NodeStoppingException stopping) {
      throw stopping;
    } catch (RuntimeException failure) {
      return FailureReason.of(failure);
    }
  }
}
