package dev.verdigris.discovery.environment;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/// Runs tasks and timers one at a time, in order. A task may call SQLite. A task that throws is
/// [reported as a bug][Environment#reportBug].
///
/// The queue has no limit of its own: each producer waits for its task, or has at most one queued.
public interface TaskQueue extends Executor {
  /// A task that waits for its time.
  interface Timer {
    /// If a task of the same queue calls this, the timer's task is certain not to run afterwards.
    void cancel();
  }

  /// Queues a task. Does nothing once the queue is closed.
  @Override
  void execute(Runnable task);

  Timer schedule(Duration delay, Runnable task);

  /// Runs a task repeatedly, with `interval` before each run.
  void repeat(Duration interval, Runnable task);

  /// Runs a task, and returns when it has ended. The caller gets its exception.
  ///
  /// @throws IllegalStateException if the queue is closed
  void run(Runnable task);

  /// Runs the queued tasks and then `last`, and discards the timers.
  void close(Runnable last);

  /// Returns an action that queues `task`, unless an earlier call has done so and it has not
  /// started yet.
  default Runnable coalescing(Runnable task) {
    var isQueued = new AtomicBoolean();
    return () -> {
      if (isQueued.compareAndSet(false, true)) {
        execute(() -> {
          isQueued.set(false);
          task.run();
        });
      }
    };
  }
}
