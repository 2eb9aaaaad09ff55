package dev.verdigris.sim;

import dev.verdigris.discovery.environment.TaskQueue;
import dev.verdigris.sim.schedule.Schedule;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/// A [TaskQueue] whose tasks are events of the simulation. It starts a random few microseconds after
/// it is woken, so the queues of one process interleave differently in each seed.
final class DiscoveryQueue implements TaskQueue {
  private static final long WAKE_NANOS_MAX = 300_000;

  private final Schedule schedule;
  private final RandomGenerator random;
  private final LongSupplier blockedUntilNanos;
  private final Consumer<Throwable> onBug;
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private boolean isWoken;
  private boolean isRunning;
  private boolean isClosed;

  DiscoveryQueue(
      Schedule schedule,
      RandomGenerator random,
      LongSupplier blockedUntilNanos,
      Consumer<Throwable> onBug) {
    this.schedule = schedule;
    this.random = random;
    this.blockedUntilNanos = blockedUntilNanos;
    this.onBug = onBug;
  }

  @Override
  public void execute(Runnable task) {
    if (!isClosed) {
      tasks.add(task);
      wake();
    }
  }

  private void wake() {
    if (!isWoken) {
      isWoken = true;
      long from = Math.max(schedule.elapsedNanos(), blockedUntilNanos.getAsLong());
      schedule.at(from + random.nextLong(WAKE_NANOS_MAX), this::onWoken);
    }
  }

  private void onWoken() {
    isWoken = false;
    if (blockedUntilNanos.getAsLong() > schedule.elapsedNanos()) {
      wake();
    } else if (!isClosed) {
      run(() -> {});
    }
  }

  @Override
  public Timer schedule(Duration delay, Runnable task) {
    var isCancelled = new AtomicBoolean();
    Runnable unlessCancelled =
        () -> {
          if (!isCancelled.get()) {
            task.run();
          }
        };
    Schedule.Entry entry =
        schedule.after(delay.isNegative() ? Duration.ZERO : delay, () -> execute(unlessCancelled));
    return () -> {
      isCancelled.set(true);
      entry.cancel();
    };
  }

  @Override
  public void repeat(Duration interval, Runnable task) {
    var _ =
        schedule(
            interval,
            () -> {
              repeat(interval, task);
              task.run();
            });
  }

  @Override
  public void run(Runnable task) {
    if (isClosed || isRunning) {
      throw new IllegalStateException(
          isClosed ? "the queue is closed" : "deadlock: a task waits for its own queue");
    }
    isRunning = true;
    try {
      for (int left = tasks.size(); left > 0 && !tasks.isEmpty(); left--) {
        try {
          tasks.remove().run();
        } catch (RuntimeException failure) {
          onBug.accept(failure);
        }
      }
      task.run();
    } finally {
      isRunning = false;
    }
  }

  @Override
  public void close(Runnable last) {
    run(last);
    kill();
  }

  void discardTasks() {
    tasks.clear();
  }

  /// Discards all tasks and timers.
  void kill() {
    isClosed = true;
    tasks.clear();
  }
}
