package dev.verdigris.discovery.registry;

import dev.verdigris.discovery.environment.TaskQueue;
import dev.verdigris.discovery.registry.RegistryException.Reason;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/// Syncs one file to the disk in the background. The requests that arrive during one sync share the
/// next. Thread-safe.
final class GroupSync {
  interface Action {
    void sync() throws IOException;
  }

  /// At this limit, further requests fail.
  private static final int WAITING_MAX = 10_000;

  private final Action action;
  private final AtomicInteger waiting = new AtomicInteger();
  private final Runnable requestRun;
  private volatile CompletableFuture<Void> next = new CompletableFuture<>();

  /// @param queue runs `action`, and must have no task that an announcement waits for
  GroupSync(TaskQueue queue, Action action) {
    this.action = action;
    requestRun = queue.coalescing(this::run);
  }

  /// The result completes when everything that was written before this call is on the disk, or fails
  /// with a [RegistryException].
  CompletableFuture<Void> request() {
    CompletableFuture<Void> synced =
        waiting.incrementAndGet() > WAITING_MAX
            ? CompletableFuture.failedFuture(
                notDurable(WAITING_MAX + " changes are waiting for fsync"))
            : next.copy();
    requestRun.run();
    return synced;
  }

  private void run() {
    waiting.set(0);
    CompletableFuture<Void> group = next;
    next = new CompletableFuture<>();
    try {
      action.sync();
      group.complete(null);
    } catch (IOException failure) {
      group.completeExceptionally(notDurable("fsync failed: " + failure.getMessage()));
    }
  }

  private static RegistryException notDurable(String cause) {
    return new RegistryException(
        Reason.UNAVAILABLE,
        "the change is applied, but a power failure may undo it, because "
            + cause
            + "; check the disk");
  }
}
