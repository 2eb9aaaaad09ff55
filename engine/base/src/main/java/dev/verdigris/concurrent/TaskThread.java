package dev.verdigris.concurrent;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// A thread that runs immediate, delayed and periodic tasks, one at a time. It starts with its first
/// task. Thread-safe.
///
/// Unlike a plain scheduled executor, it reports what a task throws, keeps repeating a task that has
/// failed, and releases a cancelled task at once. State that belongs to a Netty event loop uses that
/// loop's timers instead, so that it keeps one owning thread.
public final class TaskThread implements Executor {
  private final ScheduledThreadPoolExecutor executor;
  private final Consumer<Throwable> onFailure;

  /// Passes what a task throws to the uncaught exception handler.
  public TaskThread(Thread.Builder thread) {
    this(thread, TaskThread::reportUncaught);
  }

  /// @param onFailure receives what a task throws, on this thread
  public TaskThread(Thread.Builder thread, Consumer<Throwable> onFailure) {
    this.onFailure = onFailure;
    executor =
        new ScheduledThreadPoolExecutor(
            1, thread.factory(), new ThreadPoolExecutor.DiscardPolicy());
    executor.setRemoveOnCancelPolicy(true);
    executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  @Override
  public void execute(Runnable task) {
    executor.execute(guarded(task));
  }

  public Future<?> schedule(Duration delay, Runnable task) {
    return executor.schedule(guarded(task), delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  /// Runs a task after `delay`, and again whenever `interval` has passed since its last run ended.
  public Future<?> repeat(Duration delay, Duration interval, Runnable task) {
    return executor.scheduleWithFixedDelay(
        guarded(task), delay.toNanos(), interval.toNanos(), TimeUnit.NANOSECONDS);
  }

  /// Discards the waiting tasks and all later ones. It neither interrupts nor awaits a running task,
  /// so a task may call it.
  public void stop() {
    executor.shutdown();
    executor.getQueue().forEach(executor::remove); // the shutdown keeps the tasks that are due
  }

  public boolean isStopped() {
    return executor.isShutdown();
  }

  /// After [#stop], waits until no task runs. An interrupt is passed on to the running task.
  public void join() {
    executor.close();
  }

  private Runnable guarded(Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (RuntimeException | Error failure) {
        onFailure.accept(failure);
      }
    };
  }

  private static void reportUncaught(Throwable failure) {
    Thread thread = Thread.currentThread();
    thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
  }
}
