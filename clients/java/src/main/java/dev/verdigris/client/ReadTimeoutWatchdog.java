package dev.verdigris.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Ends a connection whose reader waits, and has heard nothing for too long.
///
/// As the timeout of a socket does. But with that each wait of a virtual thread costs a timer of
/// its own and four calls of the system more: a third of what an event takes.
final class ReadTimeoutWatchdog implements Runnable {
  private final Incoming incoming;
  private final Connection connection;
  private final long nanosMax;

  private ReadTimeoutWatchdog(Incoming incoming, Connection connection, long nanosMax) {
    this.incoming = incoming;
    this.connection = connection;
    this.nanosMax = nanosMax;
  }

  /// Watches until the connection is closed.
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
