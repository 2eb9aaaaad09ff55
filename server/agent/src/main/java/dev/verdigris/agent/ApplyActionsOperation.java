package dev.verdigris.agent;

import dev.verdigris.admin.AdminHandler.Replies;
import dev.verdigris.admin.ApplyActions;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.status.LocalView.Requirement;
import dev.verdigris.statemachine.NodeStateMachine;
import dev.verdigris.sync.LagView;
import java.io.IOException;
import java.time.Duration;

/// Runs the pending constraint actions for an operator, unless this node knows that it lacks writes
/// which could make the listed rows valid.
final class ApplyActionsOperation {
  private static final Duration LAG_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private final NodeContext node;

  ApplyActionsOperation(NodeContext node) {
    this.node = node;
  }

  void run(ApplyActions request, Replies replies) throws IOException {
    requireCompleteView();
    replies.sendArray(
        node
            .store()
            .applyPendingActions(request.table(), request.isDryRun(), this::awaitMissingWrites)
            .stream()
            .map(count ->
                new ApplyActions.Count(
                    count.table(),
                    count.columns(),
                    count.action(),
                    count.pending(),
                    count.applied()))
            .toList());
  }

  /// Waits for the versions that are known to be missing now. Later ones may still be missing afterwards.
  private void awaitMissingWrites() {
    long startNanos = System.nanoTime();
    try {
      while (true) {
        Duration waited = Duration.ofNanos(System.nanoTime() - startNanos);
        LagView lag = node.lag();
        requireCompleteView();
        boolean hasKnownVersions =
            lag.versions() == 0 || lag.age().plus(POLL_INTERVAL).compareTo(waited) < 0;
        if (hasKnownVersions && !node.inspect(NodeStateMachine::awaitsDependencies)) {
          return;
        }
        if (waited.compareTo(LAG_TIMEOUT) > 0) {
          throw rejection(
              "it lacks "
                  + (hasKnownVersions ? "some" : lag.versions())
                  + " transactions of other nodes");
        }
        Thread.sleep(POLL_INTERVAL);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for missing transactions", e);
    }
  }

  private void requireCompleteView() {
    String objection = node.view().objectionTo(Requirement.EXACT);
    if (objection != null) {
      throw rejection(objection);
    }
  }

  private static IllegalStateException rejection(String reason) {
    return new IllegalStateException(
        "this node may list valid rows as conflicts, because "
            + reason
            + "; run the command later, or on a healthy node");
  }
}
