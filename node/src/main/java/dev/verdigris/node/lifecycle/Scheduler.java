package dev.verdigris.node.lifecycle;

import dev.verdigris.concurrent.TaskThread;
import java.time.Duration;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// Runs the periodic tasks of one actor. Thread-safe.
///
/// Its only platform thread keeps the time. A task that may block gets a virtual thread for each run,
/// so that a stalled disk delays neither stall detection nor another task. An exception goes to the
/// uncaught exception handler, and the task runs again in its next period.
public final class Scheduler implements AutoCloseable {
  private final TaskThread timer = new TaskThread(Thread.ofPlatform().daemon().name("scheduler"));

  /// Runs an action that may block once per period, starting after `delay`. A period is skipped while
  /// the previous run lasts. The action must not call SQLite directly, as it runs on a virtual thread.
  public Task repeat(String name, Duration delay, Duration period, Runnable action) {
    var task = new Task();
    return task.schedule(delay, period, () -> task.startRun(name, action));
  }

  /// Runs an action on the scheduler's own thread, now and then once per period. It must not block.
  public Task repeatInline(Duration period, Runnable action) {
    return new Task().schedule(Duration.ZERO, period, action);
  }

  /// Starts no further runs. The owner of each task closes it, which ends a run in progress.
  @Override
  public void close() {
    timer.stop();
  }

  private static void run(Runnable action) {
    try {
      action.run();
    } catch (NodeStoppingException _) {
      // The task is about to be closed.
    }
  }

  /// A periodic task.
  public final class Task implements AutoCloseable {
    private @Nullable Future<?> ticks; // guarded by this; null once closed
    private volatile @Nullable Thread lastRun;

    private Task() {}

    private synchronized Task schedule(Duration delay, Duration period, Runnable tick) {
      ticks = timer.repeat(delay, period, () -> run(tick));
      return this;
    }

    private synchronized void startRun(String name, Runnable action) {
      if (ticks != null && (lastRun == null || !lastRun.isAlive())) {
        lastRun = Thread.ofVirtual().name(name).start(() -> run(action));
      }
    }

    /// Cancels the task, and interrupts a run in progress without waiting for it.
    @Override
    public synchronized void close() {
      if (ticks != null) {
        ticks.cancel(false);
        ticks = null;
      }
      if (lastRun != null) {
        lastRun.interrupt();
      }
    }

    /// Waits until the last run of a closed task has ended.
    public void join() throws InterruptedException {
      if (lastRun != null) {
        lastRun.join();
      }
    }
  }
}
