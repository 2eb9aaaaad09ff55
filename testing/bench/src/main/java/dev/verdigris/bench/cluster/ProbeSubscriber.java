package dev.verdigris.bench.cluster;

import dev.verdigris.client.LiveEvent;
import dev.verdigris.client.Statement;
import dev.verdigris.client.StreamOptions;
import dev.verdigris.client.Subscription;
import dev.verdigris.client.VerdigrisClient;
import java.net.URI;
import java.util.concurrent.atomic.AtomicLongArray;

/// A client that subscribes on one node to the probe rows of the first writer and records when each
/// event arrives.
final class ProbeSubscriber implements AutoCloseable {
  private final Subscription subscription;
  private final AtomicLongArray receivedNanos;
  private final Thread thread;
  private volatile int received;

  /// Returns once the node has registered the subscription.
  ProbeSubscriber(URI node, String token, int rows) {
    receivedNanos = new AtomicLongArray(rows);
    subscription =
        new VerdigrisClient(node, token)
            .subscribe(Statement.of("SELECT id FROM probe"), StreamOptions.DEFAULT.skippingRows());
    thread = Thread.ofPlatform().name("subscriber").start(this::listen);
  }

  private void listen() {
    int count = 0;
    for (LiveEvent event : subscription) {
      if (event instanceof LiveEvent.Change change
          && change.values().getFirst() instanceof Long id) {
        receivedNanos.set(Math.toIntExact(id - ProbeRows.firstId(0)), System.nanoTime());
        received = ++count;
      }
    }
  }

  int received() {
    return received;
  }

  long receivedNanos(int number) {
    return receivedNanos.get(number);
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
