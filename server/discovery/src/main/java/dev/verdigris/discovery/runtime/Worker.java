package dev.verdigris.discovery.runtime;

import dev.verdigris.discovery.environment.TaskQueue;
import dev.verdigris.discovery.environment.TaskQueue.Timer;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// A [TaskQueue] with a platform thread of its own. Thread-safe.
public final class Worker implements TaskQueue {
  private final Consumer<Throwable> onBug;
  private final ScheduledThreadPoolExecutor executor;

  /// @param onBug receives what a task throws, unless its caller waits for it
  public Worker(String name, Consumer<Throwable> onBug) {
    this.onBug = onBug;
    executor =
        new ScheduledThreadPoolExecutor(1, Thread.ofPlatform().name(name).factory(), (_, _) -> {});
    executor.setRemoveOnCancelPolicy(true);
    executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  @Override
  public void execute(Runnable task) {
    executor.execute(guarded(task));
  }

  @Override
  public Timer schedule(Duration delay, Runnable task) {
    Future<?> scheduled = executor.schedule(guarded(task), delay.toNanos(), TimeUnit.NANOSECONDS);
    return () -> scheduled.cancel(false);
  }

  @Override
  public void repeat(Duration interval, Runnable task) {
    long nanos = interval.toNanos();
    var _ = executor.scheduleWithFixedDelay(guarded(task), nanos, nanos, TimeUnit.NANOSECONDS);
  }

  /// Runs a task and waits for it, even if the caller is interrupted.
  ///
  /// @throws NodeStoppingException if the worker is closed
  @Override
  public synchronized void run(Runnable task) {
    if (executor.isShutdown()) {
      throw new NodeStoppingException();
    }
    try {
      CompletableFuture.runAsync(task, executor).join();
    } catch (CompletionException failure) {
      if (failure.getCause() instanceof Error error) {
        throw error;
      }
      throw failure.getCause() instanceof RuntimeException cause ? cause : failure;
    }
  }

  /// Runs the queued tasks and then `last`, discards the timers, and waits for the thread to end.
  @Override
  public synchronized void close(Runnable last) {
    run(
        () -> {
          executor.shutdown();
          executor.getQueue().clear();
          last.run();
        });
    executor.close();
  }

  private Runnable guarded(Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (NodeStoppingException _) {
        // The component is about to be stopped.
      } catch (RuntimeException | Error failure) {
        onBug.accept(failure);
      }
    };
  }
}
