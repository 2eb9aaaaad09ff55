package dev.verdigris.agent;

import java.lang.System.Logger.Level;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// What ended a node that was not told to end.
final class Failure {
  private static final System.Logger LOG = System.getLogger(Agent.class.getName());

  private final AtomicReference<@Nullable Throwable> cause = new AtomicReference<>();
  private final CountDownLatch happened = new CountDownLatch(1);
  private volatile boolean endsActor;

  void is(Throwable bug) {
    if (cause.compareAndSet(null, bug)) {
      if (bug instanceof AgentException) {
        LOG.log(Level.ERROR, "the node stops: {0}", bug.getMessage());
      } else {
        LOG.log(Level.ERROR, "the node stops because of a failure", bug);
      }
      happened.countDown();
    }
  }

  /// Only the actor has to end, and the node goes on as another.
  void isOfActor() {
    endsActor = true;
    happened.countDown();
  }

  boolean isOnlyOfActor() {
    return endsActor && cause.get() == null;
  }

  @Nullable String reason() {
    return switch (cause.get()) {
      case null -> null;
      case AgentException known -> known.getMessage();
      case Throwable bug -> "this is a bug in verdigris: " + bug;
    };
  }

  /// Waits until there is one.
  void await() throws InterruptedException {
    happened.await();
  }
}
