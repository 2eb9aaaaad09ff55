package dev.verdigris.client;

import java.net.URI;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;

/// Holds back a burst of requests to one route, and retries them. This class is thread-safe.
final class RequestQueue {
  /// The requests that may await a response. A node accepts 128 from all clients.
  private static final int RUNNING_MAX = 64;

  private static final int WAITING_MAX = 10_000;
  private static final long BUSY_MILLIS_MIN = 20;
  private static final long BUSY_MILLIS_MAX = 1_000;

  private final Semaphore running = new Semaphore(RUNNING_MAX, true);
  private final AtomicInteger waiting = new AtomicInteger();
  private final Nodes nodes;
  private final boolean isWrite;

  RequestQueue(Nodes nodes, boolean isWrite) {
    this.nodes = nodes;
    this.isWrite = isWrite;
  }

  /// Repeats `attempt` while the node is busy or the response is lost. A read then tries the next
  /// node, whereas a write stays with its node while that is ready.
  ///
  /// @param seconds the limit for each wait; zero for none
  /// @param after the writes that the node must have
  <T> T run(
      Supplier<List<URI>> candidates,
      long seconds,
      WritePositions after,
      Function<URI, T> attempt) {
    long limit = seconds > 0 ? seconds : Long.MAX_VALUE;
    enter(limit);
    try {
      long start = System.nanoTime();
      var failures = new HashMap<URI, Integer>();
      Comparator<URI> turn = Comparator.comparing(node -> failures.getOrDefault(node, 0));
      // A single node gets two attempts, because a pooled connection may have been closed.
      int attemptsLeft = Math.max(2, nodes.order().size());
      for (long millis = BUSY_MILLIS_MIN; ; millis = Math.min(2 * millis, BUSY_MILLIS_MAX)) {
        List<URI> sorted = candidates.get().stream().sorted(turn).toList();
        URI node = nodes.select(sorted, isWrite, after.toString(), limit);
        try {
          return attempt.apply(node);
        } catch (ClientException error) {
          if (error.isRetryable()) {
            nodes.distrust(node, error);
          }
          failures.merge(node, isWrite ? 0 : 1, Integer::sum);
          boolean isRetried =
              error.code() == ErrorCode.UNAVAILABLE
                  ? !Nodes.hasElapsed(limit, start)
                      && sleep(ThreadLocalRandom.current().nextLong(millis / 2, millis))
                  : error.isResponseLost() && --attemptsLeft > 0;
          if (!isRetried) {
            throw error;
          }
        }
      }
    } finally {
      running.release();
    }
  }

  /// Returns false if the thread was interrupted.
  static boolean sleep(long millis) {
    try {
      Thread.sleep(millis);
      return true;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private void enter(long seconds) {
    if (!running.hasQueuedThreads() && running.tryAcquire()) {
      return;
    }
    try {
      if (waiting.incrementAndGet() > WAITING_MAX
          || !running.tryAcquire(seconds, TimeUnit.SECONDS)) {
        throw ClientException.of(0, ErrorCode.QUEUE_FULL, "too many earlier requests are waiting");
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw ClientException.of(0, ErrorCode.CONNECTION_FAILED, "interrupted before sending");
    } finally {
      waiting.decrementAndGet();
    }
  }
}
