package dev.verdigris.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Closes a connection when a read has been blocked for too long.
///
/// A socket timeout would have the same effect, but on a virtual thread it costs a timer and four
/// extra system calls per read, which is a third of the cost of an event.
final class ReadTimeoutWatchdog implements Runnable {
  private final Incoming incoming;
  private final Connection connection;
  private final long nanosMax;

  private ReadTimeoutWatchdog(Incoming incoming, Connection connection, long nanosMax) {
    this.incoming = incoming;
    this.connection = connection;
    this.nanosMax = nanosMax;
  }

  /// Starts monitoring the connection until it is closed.
  static void begin(Incoming incoming, Connection connection, int millisMax) {
    long nanosMax = TimeUnit.MILLISECONDS.toNanos(millisMax);
    new ReadTimeoutWatchdog(incoming, connection, nanosMax).lookAfter(nanosMax);
  }

  private void lookAfter(long nanos) {
    CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS).execute(this);
  }

  @Override
  public void run() {
    if (connection.isClosed()) {
      return;
    }
    long left = nanosMax - incoming.waitedNanos();
    if (left > 0) {
      lookAfter(left);
    } else {
      incoming.giveUp();
      connection.close();
    }
  }
}
