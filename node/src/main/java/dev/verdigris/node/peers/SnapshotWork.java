package dev.verdigris.node.peers;

import dev.verdigris.concurrent.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/// Runs work on a snapshot file on a platform thread, because SQLite must not run on the calling
/// virtual thread. The worker has always exited, and so released the file, when the call returns or
/// throws.
final class SnapshotWork {
  /// The interval between keep-alive calls. A peer that receives nothing for much longer aborts the
  /// transfer.
  static final Duration KEEP_ALIVE_INTERVAL = Duration.ofSeconds(5);

  private SnapshotWork() {}

  /// The work to run on the platform thread.
  @FunctionalInterface
  interface Task<T> {
    /// @param stop must be checked often; returns true once the caller is no longer waiting
    T run(BooleanSupplier stop) throws IOException;
  }

  /// An action that runs periodically on the calling thread while the task is running.
  @FunctionalInterface
  interface KeepAlive {
    void send() throws IOException, InterruptedException;
  }

  static <T> T run(Task<T> task, KeepAlive keepAlive) throws IOException, InterruptedException {
    var stopped = new AtomicBoolean();
    var work = new FutureTask<>(() -> task.run(stopped::get));
    Thread worker = Thread.ofPlatform().name("snapshot").start(work);
    try {
      while (true) {
        try {
          return work.get(KEEP_ALIVE_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
          keepAlive.send();
        }
      }
    } catch (ExecutionException failure) {
      switch (failure.getCause()) {
        case IOException problem -> throw problem;
        case RuntimeException problem -> throw problem;
        case null, default -> throw new IllegalStateException(failure);
      }
    } finally {
      stopped.set(true);
      Threads.join(worker);
    }
  }
}
