package dev.verdigris.bench.crowd;

import dev.verdigris.sim.schedule.Schedule;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/// Runs the simulator's schedule on a thread, no faster than real time. The methods are thread-safe.
///
/// If the thread falls far behind, the time is lost. Catching up would shorten the members' timeouts,
/// so that they suspect the agent, and every suspicion would cause more work.
final class PacedLoop implements AutoCloseable {
  private static final Duration TICK = Duration.ofMillis(1);
  private static final Duration CATCH_UP_MAX = Duration.ofMillis(100);

  /// Confined to the loop's thread once that has started.
  final Schedule schedule = new Schedule();

  /// They run before any scheduled action, so the agent's traffic limits their number.
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final Thread thread = Thread.ofPlatform().name("crowd").daemon().unstarted(this::run);
  private volatile boolean isClosed;
  private long lostNanos;
  private long pauseNanosMax;

  void start() {
    thread.start();
  }

  void execute(Runnable task) {
    tasks.add(task);
    LockSupport.unpark(thread);
  }

  /// Runs a task on the loop, and returns its result.
  ///
  /// @throws java.util.concurrent.CompletionException if the loop has failed
  <T> T call(Supplier<T> task) {
    var result = new CompletableFuture<T>();
    execute(() -> result.complete(task.get()));
    CompletableFuture.anyOf(result, ended).join();
    return result.resultNow();
  }

  /// Returns the time on the members' clock.
  Moment now() {
    return call(schedule::now);
  }

  /// Returns the lag since the last call.
  Lag takeLag() {
    return call(() -> {
      var lag = new Lag(Duration.ofNanos(lostNanos), Duration.ofNanos(pauseNanosMax));
      lostNanos = 0;
      pauseNanosMax = 0;
      return lag;
    });
  }

  private void run() {
    try {
      long origin = System.nanoTime();
      long previous = origin;
      while (!isClosed) {
        long now = System.nanoTime();
        pauseNanosMax = Math.max(pauseNanosMax, now - previous);
        previous = now;
        long lost = Math.max(0, now - origin - schedule.elapsedNanos() - CATCH_UP_MAX.toNanos());
        lostNanos += lost;
        origin += lost;
        Runnable task = tasks.poll();
        if (task != null) {
          task.run();
        } else if (!schedule.step(now - origin)) {
          LockSupport.parkNanos(TICK.toNanos());
        }
      }
      ended.complete(null);
    } catch (RuntimeException | Error failure) {
      ended.completeExceptionally(failure);
    }
  }

  @Override
  public void close() {
    isClosed = true;
  }
}
