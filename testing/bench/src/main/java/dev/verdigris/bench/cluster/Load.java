package dev.verdigris.bench.cluster;

import dev.verdigris.bench.harness.Latencies;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/// An open-loop load generator that writes probe rows at a fixed rate, whether or not the nodes
/// keep up. Latency is measured from the time at which a row was scheduled to be sent.
final class Load {
  /// The maximum number of transactions in flight, each on its own connection. Further ones wait,
  /// which counts toward their latency.
  private static final int IN_FLIGHT_MAX = 256;

  private final TransactionClient api;
  private final List<URI> writers;
  private final int firstWriter;
  private final long intervalNanos;
  private final int rows;

  /// Indexed by writer and row number.
  private final long[][] dueNanos;

  private final long[][] responseNanos;
  private final AtomicInteger failed = new AtomicInteger();
  private final Semaphore free = new Semaphore(IN_FLIGHT_MAX);
  private volatile boolean stopped;

  /// Creates the load.
  ///
  /// @param firstWriter the writer ID of the first of `writers`; each load on a cluster needs
  ///     distinct IDs
  /// @param perSecond the total rate of one-row transactions
  /// @param rows the number of rows per writer
  Load(TransactionClient api, List<URI> writers, int firstWriter, double perSecond, int rows) {
    this.api = api;
    this.firstWriter = firstWriter;
    this.writers = List.copyOf(writers);
    this.rows = rows;
    intervalNanos = Math.round(TimeUnit.SECONDS.toNanos(1) / perSecond);
    dueNanos = new long[writers.size()][rows];
    responseNanos = new long[writers.size()][rows];
  }

  /// Sends rows until all are sent or [#stop] is called, then waits for all responses.
  ///
  /// @return the number of rows sent per writer
  int run() throws InterruptedException {
    var responses = new ArrayList<CompletableFuture<Void>>();
    long begin = System.nanoTime();
    for (int i = 0; i < writers.size() * rows && !(stopped && i % writers.size() == 0); i++) {
      long due = begin + i * intervalNanos;
      for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
        LockSupport.parkNanos(left);
        if (Thread.interrupted()) {
          throw new InterruptedException("stopped");
        }
      }
      if (!free.tryAcquire(TransactionClient.RESPONSE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        throw new IllegalStateException("timed out waiting for a response from any node");
      }
      responses.add(send(i % writers.size(), i / writers.size(), due));
    }
    try {
      TransactionClient.await(responses);
    } catch (CompletionException failure) {
      throw new IllegalStateException(
          failed + " of " + responses.size() + " transactions failed", failure.getCause());
    }
    return responses.size() / writers.size();
  }

  /// Stops sending. May be called from any thread.
  void stop() {
    stopped = true;
  }

  private CompletableFuture<Void> send(int writer, int number, long due) {
    dueNanos[writer][number] = due;
    return api.transact(writers.get(writer), ProbeRows.insert(firstWriter + writer, number))
        .whenComplete(
            (_, failure) -> {
              free.release();
              responseNanos[writer][number] = System.nanoTime();
              if (failure != null) {
                failed.incrementAndGet();
              }
            });
  }

  /// Returns when the row was scheduled to be sent.
  long dueNanos(int writer, int number) {
    return dueNanos[writer][number];
  }

  /// Returns when the response arrived, which is after the commit. Valid only after [#run].
  long responseNanos(int writer, int number) {
    return responseNanos[writer][number];
  }

  /// Returns the response latencies of the rows from `first` (inclusive) to `end` (exclusive).
  Latencies responseLatencies(int first, int end) {
    var nanos = new long[writers.size() * (end - first)];
    int count = 0;
    for (int writer = 0; writer < writers.size(); writer++) {
      for (int number = first; number < end; number++) {
        nanos[count++] = responseNanos[writer][number] - dueNanos[writer][number];
      }
    }
    return new Latencies(nanos);
  }
}
