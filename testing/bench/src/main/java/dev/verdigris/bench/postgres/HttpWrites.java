package dev.verdigris.bench.postgres;

import dev.verdigris.bench.cluster.Api;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;

/// Updates one row after the other over HTTP, each connection as soon as it has its answer.
final class HttpWrites {
  private final Api api;
  private final URI node;
  private final int rows;
  private final LongAdder committed = new LongAdder();
  private final AtomicReference<Throwable> failure = new AtomicReference<>();

  HttpWrites(Api api, URI node, int rows) {
    this.api = api;
    this.node = node;
    this.rows = rows;
  }

  /// @return transactions a second
  double rate(int connections, Duration turn) throws InterruptedException {
    long began = System.nanoTime();
    long end = began + turn.toNanos();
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
