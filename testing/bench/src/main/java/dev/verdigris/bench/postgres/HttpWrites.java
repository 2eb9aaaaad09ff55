package dev.verdigris.bench.postgres;

import dev.verdigris.bench.cluster.TransactionClient;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;

/// Updates single rows over HTTP in a closed loop: each connection sends its next request when it
/// receives a response.
final class HttpWrites {
  private final TransactionClient api;
  private final URI node;
  private final int rows;
  private final LongAdder committed = new LongAdder();
  private final AtomicReference<Throwable> failure = new AtomicReference<>();

  HttpWrites(TransactionClient api, URI node, int rows) {
    this.api = api;
    this.node = node;
    this.rows = rows;
  }

  /// Runs the load and returns the transactions per second.
  double rate(int connections, Duration duration) throws InterruptedException {
    long began = System.nanoTime();
    long end = began + duration.toNanos();
    var running = new CountDownLatch(connections);
    for (int i = 0; i < connections; i++) {
      next(end, running);
    }
    running.await();
    if (failure.get() != null) {
      throw new IllegalStateException("a write over HTTP failed", failure.get());
    }
    return committed.sum() * 1e9 / (System.nanoTime() - began);
  }

  private void next(long end, CountDownLatch running) {
    if (System.nanoTime() - end >= 0) {
      running.countDown();
      return;
    }
    int id = 1 + ThreadLocalRandom.current().nextInt(rows);
    api.transact(
            node, "[[\"UPDATE accounts SET balance = balance + 1 WHERE id = ?\", [" + id + "]]]")
        .whenComplete(
            (_, thrown) -> {
              if (thrown == null) {
                committed.increment();
                next(end, running);
              } else {
                failure.set(thrown);
                running.countDown();
              }
            });
  }
}
