package dev.verdigris.discovery.runtime;

import dev.verdigris.concurrent.TaskThread;
import dev.verdigris.discovery.environment.TaskQueue;
import dev.verdigris.discovery.environment.TaskQueue.Timer;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/// A [TaskQueue] with a platform thread of its own. Thread-safe.
public final class Worker implements TaskQueue {
  private final TaskThread thread;

  /// @param onBug receives what a task throws, unless its caller waits for it
  public Worker(String name, Consumer<Throwable> onBug) {
    thread =
        new TaskThread(
            Thread.ofPlatform().name(name),
            failure -> {
              // If the node is stopping, the component is about to be stopped too.
              if (!(failure instanceof NodeStoppingException)) {
                onBug.accept(failure);
              }
            });
  }

  @Override
  public void execute(Runnable task) {
    thread.execute(task);
  }

  @Override
  public Timer schedule(Duration delay, Runnable task) {
    Future<?> scheduled = thread.schedule(delay, task);
    return () -> scheduled.cancel(false);
  }

  @Override
  public void repeat(Duration interval, Runnable task) {
    var _ = thread.repeat(interval, interval, task);
  }

  /// Runs a task and waits for it, even if the caller is interrupted.
  ///
  /// @throws NodeStoppingException if the worker is closed
  @Override
  public synchronized void run(Runnable task) {
    if (thread.isStopped()) {
      throw new NodeStoppingException();
    }
    try {
      CompletableFuture.runAsync(task, thread).join();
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
    run(() -> {
      thread.stop();
      last.run();
    });
    thread.join();
  }
}
