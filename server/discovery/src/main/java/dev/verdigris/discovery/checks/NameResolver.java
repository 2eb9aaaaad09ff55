package dev.verdigris.discovery.checks;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Resolves the host names of probes. Concurrent probes of one name share a lookup. Thread-safe.
///
/// Lookups run on platform threads, because they would pin the carriers of all virtual threads while a
/// DNS server does not respond.
final class NameResolver {
  /// The number of names that are resolved at once. Further lookups fail.
  private static final int LOOKUPS_MAX = 1_024;

  private static final Executor THREADS =
      new ThreadPoolExecutor(
          0,
          LOOKUPS_MAX,
          1,
          TimeUnit.MINUTES,
          new SynchronousQueue<>(),
          Thread.ofPlatform().name("check-resolver").daemon().factory());
  private static final Map<String, CompletableFuture<List<InetAddress>>> PENDING =
      new ConcurrentHashMap<>();

  private NameResolver() {}

  /// Returns the addresses of a name, or fails with an [UnknownHostException].
  static CompletableFuture<List<InetAddress>> resolve(String host) {
    var lookup = new CompletableFuture<List<InetAddress>>();
    CompletableFuture<List<InetAddress>> earlier = PENDING.putIfAbsent(host, lookup);
    if (earlier != null) {
      return earlier;
    }
    var _ = lookup.whenComplete((_, _) -> PENDING.remove(host, lookup));
    try {
      THREADS.execute(() -> complete(lookup, host));
    } catch (RejectedExecutionException _) {
      lookup.completeExceptionally(new UnknownHostException(host));
    }
    return lookup;
  }

  private static void complete(CompletableFuture<List<InetAddress>> lookup, String host) {
    try {
      lookup.complete(List.of(InetAddress.getAllByName(host)));
    } catch (UnknownHostException | RuntimeException failure) {
      lookup.completeExceptionally(failure);
    }
  }
}
