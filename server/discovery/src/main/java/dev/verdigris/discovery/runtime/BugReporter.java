package dev.verdigris.discovery.runtime;

import dev.verdigris.component.Component;
import dev.verdigris.component.HealthProblem;
import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Handles unexpected exceptions. A violated invariant stops the node. Any other makes it unhealthy
/// until it restarts, because its answers may be wrong from then on. Thread-safe.
public final class BugReporter implements Consumer<Throwable> {
  private static final System.Logger LOG = Component.logger(BugReporter.class);

  private final AtomicReference<@Nullable HealthProblem> first = new AtomicReference<>();

  @Override
  public void accept(Throwable failure) {
    if (failure instanceof NodeStoppingException) {
      return;
    }
    LOG.log(Level.ERROR, "a discovery task failed", failure);
    first.compareAndSet(
        null,
        new HealthProblem(
            Instant.now(),
            "service discovery failed unexpectedly, so its answers may be wrong; restart the node,"
                + " and report this bug with its log: "
                + failure));
    if (failure instanceof InvariantViolationError) {
      Thread thread = Thread.currentThread();
      thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
    }
  }

  public List<HealthProblem> problems() {
    return Stream.ofNullable(first.get()).toList();
  }
}
