package dev.verdigris.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Closes a connection when a read has been blocked for too long.
///
/// A socket timeout would have the same effect, but on a virtual thread it costs a timer and four
/// extra system calls per read, which is a third of the cost of an event.
final class ReadTimeoutWatchdog implements Runnable {
  private final ConnectionInput input;
  private final Connection connection;
  private final long timeoutNanos;

  private ReadTimeoutWatchdog(ConnectionInput input, Connection connection, long timeoutNanos) {
    this.input = input;
    this.connection = connection;
    this.timeoutNanos = timeoutNanos;
  }

  /// Starts monitoring the connection until it is closed.
  static void start(ConnectionInput input, Connection connection, int timeoutMillis) {
    long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    new ReadTimeoutWatchdog(input, connection, timeoutNanos).scheduleCheck(timeoutNanos);
  }

  private void scheduleCheck(long nanos) {
    CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS).execute(this);
  }

  @Override
  public void run() {
    if (connection.isClosed()) {
      return;
    }
    long remainingNanos = timeoutNanos - input.waitedNanos();
    if (remainingNanos > 0) {
      scheduleCheck(remainingNanos);
    } else {
      input.markTimedOut();
      connection.close();
    }
  }
}
