package dev.verdigris.node.runtime;

import dev.verdigris.net.FailureReason;
import dev.verdigris.node.lifecycle.NodeException;
import java.lang.System.Logger.Level;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Signals to the supervisor that an actor must end, and whether the node has failed. Thread-safe.
final class Termination {
  private static final System.Logger LOG = System.getLogger(NodeSupervisor.class.getName());

  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private final CountDownLatch signalled = new CountDownLatch(1);
  private volatile boolean isForked;

  /// Fails the node. Only the first cause is logged and kept.
  void fail(Throwable cause) {
    if (failure.compareAndSet(null, cause)) {
      if (cause instanceof NodeException) {
        LOG.log(
            Level.ERROR,
            "stopping the node after a fatal error reason={0}",
            FailureReason.of(cause));
      } else {
        LOG.log(Level.ERROR, "stopping the node after an unexpected error", cause);
      }
      signalled.countDown();
    }
  }

  /// Ends the actor without a failure. Unless the node is closed, it restarts as a new actor.
  void requestActorEnd() {
    signalled.countDown();
  }

  /// Ends the actor because another copy of this node has written as the same actor.
  void requestActorEndAfterFork() {
    isForked = true;
    requestActorEnd();
  }

  boolean isForked() {
    return isForked;
  }

  /// Returns null if the node has not failed.
  @Nullable String failureMessage() {
    return switch (failure.get()) {
      case null -> null;
      case NodeException expected -> expected.getMessage();
      case Throwable bug -> "this is a bug in verdigris: " + bug;
    };
  }

  void await() throws InterruptedException {
    signalled.await();
  }
}
