package dev.verdigris.discovery.consulapi.endpoints;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Lets concurrent `consistent` reads share one sync with peers. Thread-safe.
final class SharedSync {
  /// The pause after a sync is as long as the sync was, within these bounds, so that reads cannot
  /// keep the peers busy.
  private static final long PAUSE_NANOS_MIN = Duration.ofMillis(5).toNanos();

  private static final long PAUSE_NANOS_MAX = Duration.ofMillis(100).toNanos();

  private final Runnable sync;

  // Guarded by this.
  private @Nullable CompletableFuture<Void> next;
  private boolean isRunning;

  /// @param sync blocks for a short, limited time, and does not throw
  SharedSync(Runnable sync) {
    this.sync = sync;
  }

  /// Returns a future that completes after a sync that has not started yet.
  synchronized CompletableFuture<Void> request() {
    if (next == null) {
      next = new CompletableFuture<>();
    }
    if (!isRunning) {
      isRunning = true;
      Thread.ofVirtual().name("consul-api-sync").start(this::run);
    }
    return next;
  }

  private void run() {
    for (CompletableFuture<Void> waiters = take(); waiters != null; waiters = take()) {
      long start = System.nanoTime();
      sync.run();
      waiters.complete(null);
      LockSupport.parkNanos(
          Math.clamp(System.nanoTime() - start, PAUSE_NANOS_MIN, PAUSE_NANOS_MAX));
    }
  }

  private synchronized @Nullable CompletableFuture<Void> take() {
    CompletableFuture<Void> taken = next;
    next = null;
    isRunning = taken != null;
    return taken;
  }
}
