package dev.verdigris.discovery.frontend;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Topic;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Decides how long the front ends of a starting node leave requests in their sockets' queues, instead
/// of failing them. Both limits together are below a resolver's usual timeout of 5 seconds.
/// Thread-safe.
public final class StartupHold {
  private static final Duration CATALOG_WAIT_MAX = Duration.ofSeconds(4);
  private static final Duration LOAD_WAIT_MAX = Duration.ofMillis(500);

  private StartupHold() {}

  /// Completes `mayServe` when the catalog is ready, or when clients have waited long enough.
  public static void endWhenReady(CompletableFuture<Void> mayServe, Catalog catalog) {
    Runnable check =
        () -> {
          if (catalog.isReady()) {
            mayServe.complete(null);
          }
        };
    Catalog.Watch watch = catalog.watch(Topic.Listing.NODES, check);
    check.run();
    var _ =
        limit(mayServe, CATALOG_WAIT_MAX).thenRunAsync(watch::close, Thread::startVirtualThread);
  }

  /// Returns a hold that also waits briefly for data that a front end loads itself.
  public static CompletableFuture<Void> extend(
      CompletableFuture<Void> mayServe, List<CompletableFuture<Void>> loads) {
    var all = CompletableFuture.allOf(loads.toArray(CompletableFuture<?>[]::new));
    return mayServe.thenCompose(_ -> limit(all, LOAD_WAIT_MAX));
  }

  private static CompletableFuture<Void> limit(CompletableFuture<Void> wait, Duration max) {
    return wait.completeOnTimeout(null, max.toMillis(), TimeUnit.MILLISECONDS);
  }
}
