package dev.verdigris.live;

import dev.verdigris.concurrent.Threads;
import dev.verdigris.store.FeedListener;
import dev.verdigris.store.StoreException;
import java.time.Duration;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The thread that runs the [LiveEngine]. Other threads use the engine by submitting tasks to it.
///
/// While this thread sleeps and commits arrive one at a time, it lends the engine to the committing
/// thread, because a wake-up takes longer than evaluating a row. Under load it evaluates all commits
/// itself, in groups and in parallel with the writer.
final class LiveThread implements FeedListener, AutoCloseable {
  private static final System.Logger LOG = System.getLogger(LiveThread.class.getName());

  /// Commits that follow each other more closely are left to this thread.
  static final long INLINE_GAP_NANOS = 500_000;

  /// After an inline evaluation, the next one waits for this multiple of its duration, so that they
  /// take at most a third of the writer's time even if pages are read from disk.
  private static final int INLINE_PAUSE_FACTOR = 2;

  /// Bounded by its producers: runners wait for their replies, and the number of client requests is
  /// limited.
  private final ConcurrentLinkedQueue<Consumer<LiveEngine>> tasks = new ConcurrentLinkedQueue<>();

  private final Thread thread;
  private final LongSupplier nanoClock;

  /// The engine's lock. This thread holds it except while it sleeps, and other threads never wait
  /// for it.
  private final ReentrantLock engineLock = new ReentrantLock();

  private @Nullable LiveEngine lendable; // Guarded by engineLock, as is the next field.
  private @Nullable Throwable inlineFailure;

  /// The earliest time of the next inline evaluation. Used only by the store's writer.
  private long nextInlineNanos;

  /// Whether a step is needed. The thread's permit is not enough, because any lock may consume it.
  private volatile boolean signaled;

  private volatile boolean closed;
  private volatile @Nullable SnapshotRelease pendingRelease;

  LiveThread(Supplier<LiveEngine> engine, LongSupplier nanoClock, Consumer<Throwable> onFailure) {
    this.nanoClock = nanoClock;
    this.nextInlineNanos = nanoClock.getAsLong();
    this.thread =
        Thread.ofPlatform().daemon(false).name("live").unstarted(() -> run(engine, onFailure));
  }

  void start() {
    thread.start();
  }

  private void run(Supplier<LiveEngine> supplier, Consumer<Throwable> onFailure) {
    engineLock.lock(); // Stays locked when the thread ends.
    try (LiveEngine engine = supplier.get()) {
      engine.load();
      while (!closed) {
        signaled = false;
        // Tasks that arrive meanwhile wait, so that a fast producer cannot hold off the step.
        for (int queued = tasks.size(); queued > 0; queued--) {
          tasks.remove().accept(engine);
        }
        long wait = engine.step();
        if (wait > 0 && !signaled && !closed) {
          sleep(engine, wait);
        }
      }
      engine.step();
      engine.commit();
    } catch (Throwable e) { // The thread's top-level handler.
      LOG.log(System.Logger.Level.ERROR, "live query thread failed", e);
      onFailure.accept(e);
    }
  }

  private void sleep(LiveEngine engine, long nanos) {
    lendable = engine;
    engineLock.unlock();
    try {
      LockSupport.parkNanos(this, nanos);
    } finally {
      engineLock.lock();
      lendable = null;
    }
    if (inlineFailure != null) {
      throw new IllegalStateException(inlineFailure);
    }
  }

  private void signal() {
    signaled = true;
    LockSupport.unpark(thread);
  }

  boolean isEnded() {
    return !thread.isAlive();
  }

  /// Returns whether long-running work should be abandoned.
  boolean isClosing() {
    return closed;
  }

  /// Submits a task without waiting for it.
  void submit(Consumer<LiveEngine> task) {
    tasks.add(task);
    signal();
  }

  /// Runs a task and waits until its writes are committed and published.
  ///
  /// @throws BlockingReply.StoppedException if the thread stops first
  <R> R call(Function<LiveEngine, R> task) {
    return request(task, LiveEngine::afterCommit).get(this::isEnded);
  }

  /// Submits a task, and returns a reply that completes when it has run, without a commit.
  <R> BlockingReply<R> request(Function<LiveEngine, R> task) {
    return request(task, (_, complete) -> complete.run());
  }

  private <R> BlockingReply<R> request(
      Function<LiveEngine, R> task, BiConsumer<LiveEngine, Runnable> scheduleReply) {
    var reply = new BlockingReply<R>();
    submit(engine -> {
      try {
        R result = task.apply(engine);
        scheduleReply.accept(engine, () -> reply.complete(result));
      } catch (SubscriptionRejectedException | StoreException rejection) {
        reply.fail(rejection); // Nothing was changed.
      } catch (RuntimeException | Error e) {
        reply.fail(e);
        throw e;
      }
    });
    return reply;
  }

  @Override
  public void finished() {
    long started = nanoClock.getAsLong();
    if (started - nextInlineNanos < 0) {
      nextInlineNanos = started + Math.max(INLINE_GAP_NANOS, nextInlineNanos - started);
      signal();
      return;
    }
    if (!tryStepInline()) {
      signal();
    }
    long now = nanoClock.getAsLong();
    nextInlineNanos = now + Math.max(INLINE_GAP_NANOS, (now - started) * INLINE_PAUSE_FACTOR);
  }

  /// @return false if this thread has work to do
  private boolean tryStepInline() {
    if (signaled || !engineLock.tryLock()) {
      return false;
    }
    try {
      return lendable != null && lendable.tryStepInline();
    } catch (RuntimeException | Error e) { // The commit has succeeded, and must not appear to fail.
      inlineFailure = e;
      lendable = null;
      return false;
    } finally {
      engineLock.unlock();
    }
  }

  /// The handshake that releases the engine's snapshots for a WAL restart. The writer is paused
  /// until they have been reacquired.
  private static final class SnapshotRelease {
    private final AtomicBoolean decided = new AtomicBoolean();
    private final CountDownLatch released = new CountDownLatch(1);
    private final CountDownLatch resume = new CountDownLatch(1);
    private final CountDownLatch reacquired = new CountDownLatch(1);
  }

  @Override
  public boolean releaseSnapshots(Duration wait) {
    var request = new SnapshotRelease();
    submit(engine -> {
      engine.step(); // Publishes all committed writes.
      if (request.decided.compareAndSet(false, true)) {
        engine.snapshots().release();
        request.released.countDown();
        Threads.await(request.resume);
        engine.snapshots().reacquire();
        request.reacquired.countDown();
      }
    });
    long until = System.nanoTime() + wait.toNanos();
    while (thread.isAlive()) {
      if (await(request.released, Duration.ofMillis(1))) {
        pendingRelease = request;
        return true;
      }
      if (System.nanoTime() - until >= 0 && request.decided.compareAndSet(false, true)) {
        return false;
      }
    }
    return true; // The thread has stopped and holds no snapshot.
  }

  @Override
  public void reacquireSnapshot() {
    SnapshotRelease release = pendingRelease;
    pendingRelease = null;
    if (release != null) {
      release.resume.countDown();
      while (thread.isAlive() && !await(release.reacquired, Duration.ofMillis(1))) {
        // Wait until the snapshots are reacquired or the thread stops.
      }
    }
  }

  /// Waits for the latch and preserves the interrupt status.
  private static boolean await(CountDownLatch latch, Duration wait) {
    boolean interrupted = Thread.interrupted();
    try {
      return latch.await(wait.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      interrupted = true;
      return false;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// Publishes all committed writes and stops the thread.
  @Override
  public void close() {
    closed = true;
    LockSupport.unpark(thread);
    Threads.join(thread);
  }
}
