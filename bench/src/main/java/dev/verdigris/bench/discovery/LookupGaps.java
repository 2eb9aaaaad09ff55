package dev.verdigris.bench.discovery;

import java.io.IOException;
import java.time.Duration;

/// Queries a DNS server in the background, and adds up the time during which it did not give the right answer.
final class LookupGaps implements AutoCloseable {
  private final int port;
  private final Service service;
  private final Duration pause;
  private final Thread thread = Thread.ofPlatform().name("lookups").unstarted(this::run);
  private volatile boolean isAnswering;
  private volatile long gapNanos;

  LookupGaps(int port, Service service, Duration pause) {
    this.port = port;
    this.service = service;
    this.pause = pause;
  }

  void start() {
    thread.start();
  }

  /// Returns whether the last answer was right.
  boolean isAnswering() {
    return isAnswering;
  }

  double seconds() {
    return gapNanos / 1e9;
  }

  /// The wait for a right answer counts too, because a starting node may hold a query.
  private void run() {
    long gap = 0;
    try {
      while (true) {
        long sent = System.nanoTime();
        boolean isRight = lookUp();
        long waited = System.nanoTime() - sent;
        if (!isRight || waited > pause.toNanos()) {
          gap += waited + (isRight ? 0 : pause.toNanos());
          gapNanos = gap;
        }
        isAnswering = isRight;
        Thread.sleep(pause);
      }
    } catch (InterruptedException _) {
      // closed
    }
  }

  private boolean lookUp() {
    try (var connection = new DnsConnection(port)) {
      connection.send(DnsConnection.query(0, service.name()));
      connection.receive();
      return service.hasAddresses(connection.addresses());
    } catch (IOException _) {
      return false;
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
