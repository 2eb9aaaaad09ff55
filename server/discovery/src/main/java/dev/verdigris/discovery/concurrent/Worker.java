package dev.verdigris.discovery.concurrent;

import dev.verdigris.component.Component;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// A platform thread that runs tasks and timers in order. It may call SQLite. Thread-safe.
///
/// The queue has no limit of its own: each producer waits for its task, or has at most one queued.
public final class Worker implements Executor {
  private static final System.Logger LOG = Component.logger(Worker.class);

  private final ScheduledThreadPoolExecutor executor;

  public Worker(String name) {
    executor =
        new ScheduledThreadPoolExecutor(1, Thread.ofPlatform().name(name).factory(), (_, _) -> {});
    executor.setRemoveOnCancelPolicy(true);
    executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  /// Queues a task. Does nothing once the worker is closed.
  @Override
  public void execute(Runnable task) {
    executor.execute(logged(task));
  }

  public Future<?> schedule(Duration delay, Runnable task) {
    return executor.schedule(logged(task), delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  public void repeat(Duration interval, Runnable task) {
    long nanos = interval.toNanos();
    var _ = executor.scheduleWithFixedDelay(logged(task), nanos, nanos, TimeUnit.NANOSECONDS);
  }

  /// Returns an action that queues `task`, unless an earlier call has done so and it has not
  /// started yet.
  public Runnable coalescing(Runnable task) {
    var isQueued = new AtomicBoolean();
    return () -> {
      if (isQueued.compareAndSet(false, true)) {
        execute(
            () -> {
              isQueued.set(false);
              task.run();
            });
      }
    };
  }

  /// Runs a task and waits for it, even if the caller is interrupted.
  ///
  /// @throws NodeStoppingException if the worker is closed
  public synchronized void run(Runnable task) {
    if (executor.isShutdown()) {
      throw new NodeStoppingException();
    }
    try {
      CompletableFuture.runAsync(task, executor).join();
    } catch (CompletionException failure) {
      throw failure.getCause() instanceof RuntimeException cause ? cause : failure;
    }
  }

  /// Runs the queued tasks and then `last`, discards the timers, and waits for the thread to end.
  public synchronized void close(Runnable last) {
    run(
        () -> {
          executor.shutdown();
          executor.getQueue().clear();
          last.run();
        });
    executor.close();
  }

  private static Runnable logged(Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (NodeStoppingException _) {
        // The component is about to be stopped.
      } catch (RuntimeException | Error failure) {
        LOG.log(Level.ERROR, "a discovery task failed", failure);
      }
    };
  }
}
