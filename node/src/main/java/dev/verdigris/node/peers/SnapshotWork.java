package dev.verdigris.node.peers;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/// Work on a snapshot's file for a virtual thread, which SQLite must not run on. However it ends,
/// the file is nobody's afterwards.
final class SnapshotWork {
  /// A peer that hears nothing for much longer gives up.
  static final Duration SIGN_OF_LIFE = Duration.ofSeconds(5);

  private SnapshotWork() {}

  /// What is done on a platform thread.
  @FunctionalInterface
  interface Task<T> {
    /// @param stop has to be asked often; true once nobody waits for the work any more
    T run(BooleanSupplier stop) throws IOException;
  }

  /// What is done now and then meanwhile, on the thread of the caller.
  @FunctionalInterface
  interface Meanwhile {
    void tell() throws IOException, InterruptedException;
  }

  static <T> T run(Task<T> task, Meanwhile meanwhile) throws IOException, InterruptedException {
    var stopped = new AtomicBoolean();
    var work = new FutureTask<>(() -> task.run(stopped::get));
    Thread worker = Thread.ofPlatform().name("snapshot").start(work);
    try {
      while (true) {
        try {
          return work.get(SIGN_OF_LIFE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
          meanwhile.tell();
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
      awaitEnd(worker);
    }
  }

  private static void awaitEnd(Thread worker) {
    boolean interrupted = Thread.interrupted();
    while (worker.isAlive()) {
      try {
        worker.join();
      } catch (InterruptedException _) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
