package dev.verdigris.bench.cluster;

import dev.verdigris.client.LiveEvent;
import dev.verdigris.client.Statement;
import dev.verdigris.client.StreamOptions;
import dev.verdigris.client.Subscription;
import dev.verdigris.client.VerdigrisClient;
import java.net.URI;
import java.util.concurrent.atomic.AtomicLongArray;

/// A client that follows the probe rows of the first writer on one node, and notes when it hears of
/// each.
final class Follower implements AutoCloseable {
  private final Subscription subscription;
  private final AtomicLongArray heardNanos;
  private final Thread thread;
  private volatile int heard;

  /// Returns when the node follows the query.
  Follower(URI node, String token, int rows) {
    heardNanos = new AtomicLongArray(rows);
    subscription =
        new VerdigrisClient(node, token)
            .subscribe(Statement.of("SELECT id FROM probe"), StreamOptions.DEFAULT.skippingRows());
    thread = Thread.ofPlatform().name("follower").start(this::listen);
  }

  private void listen() {
    int count = 0;
    for (LiveEvent event : subscription) {
      if (event instanceof LiveEvent.Change change
          && change.values().getFirst() instanceof Long id) {
        heardNanos.set(Math.toIntExact(id - ProbeRows.firstId(0)), System.nanoTime());
        heard = ++count;
      }
    }
  }

  int heard() {
    return heard;
  }

  long heardNanos(int number) {
    return heardNanos.get(number);
  }

  @Override
  public void close() {
    subscription.close();
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
