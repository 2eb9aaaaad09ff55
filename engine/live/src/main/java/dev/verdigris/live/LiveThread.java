package dev.verdigris.live;

import dev.verdigris.store.FeedListener;
import dev.verdigris.store.StoreException;
import java.time.Duration;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The thread that owns the [LiveEngine], and the way to it for all others.
final class LiveThread implements FeedListener, AutoCloseable {
  private static final System.Logger LOG = System.getLogger(LiveThread.class.getName());

  /// Bounded by who asks: runners wait for their answers, and clients' requests are counted.
  private final ConcurrentLinkedQueue<Consumer<LiveEngine>> tasks = new ConcurrentLinkedQueue<>();

  private final Thread thread;
  private volatile boolean closed;
  private volatile @Nullable Truce truce;

  LiveThread(Supplier<LiveEngine> engine, Consumer<Throwable> failed) {
    this.thread =
        Thread.ofPlatform().daemon(false).name("live").unstarted(() -> run(engine, failed));
  }

  void start() {
    thread.start();
  }

  private void run(Supplier<LiveEngine> supplier, Consumer<Throwable> failed) {
    try (LiveEngine engine = supplier.get()) {
      while (!closed) {
        Consumer<LiveEngine> task = tasks.poll();
        while (task != null) {
          task.accept(engine);
          task = tasks.poll();
        }
        long wait = engine.step();
        if (wait > 0 && tasks.isEmpty() && !closed) {
          LockSupport.parkNanos(this, wait);
        }
      }
      engine.step();
    } catch (Throwable e) { // the root of the thread
      LOG.log(System.Logger.Level.ERROR, "live.failed", e);
      failed.accept(e);
    }
  }

  boolean isEnded() {
    return !thread.isAlive();
  }

  /// Whether what takes long should be left.
  boolean isClosing() {
    return closed;
  }

  /// Has something done and does not wait.
  void submit(Consumer<LiveEngine> task) {
    tasks.add(task);
    LockSupport.unpark(thread);
  }

  /// Has something done and waits until what it has written is durable and told.
  ///
  /// @throws BlockingReply.Ended if the thread ends before
  <R> R call(Function<LiveEngine, R> task) {
    var answer = new BlockingReply<R>();
    submit(
        engine -> {
          try {
            R result = task.apply(engine);
            engine.afterCommit(() -> answer.complete(result));
          } catch (LiveRefused | StoreException refusal) {
            answer.fail(refusal); // nothing was changed
          } catch (RuntimeException | Error e) {
            answer.fail(e);
            throw e;
          }
        });
    return answer.get(this::isEnded);
  }

  @Override
  public void finished() {
    LockSupport.unpark(thread);
  }

  /// The writer stands still until the snapshots are held again.
  private static final class Truce {
    private final AtomicBoolean settled = new AtomicBoolean();
    private final CountDownLatch free = new CountDownLatch(1);
    private final CountDownLatch goOn = new CountDownLatch(1);
    private final CountDownLatch held = new CountDownLatch(1);
  }

  @Override
  public boolean letGo(Duration wait) {
    var asked = new Truce();
    submit(
        engine -> {
          engine.step(); // now all that was written is told
          if (asked.settled.compareAndSet(false, true)) {
            engine.letGo();
            asked.free.countDown();
            await(asked.goOn);
            engine.holdAgain();
            asked.held.countDown();
          }
        });
    long until = System.nanoTime() + wait.toNanos();
    while (thread.isAlive()) {
      if (await(asked.free, Duration.ofMillis(1))) {
        truce = asked;
        return true;
      }
      if (System.nanoTime() - until >= 0 && asked.settled.compareAndSet(false, true)) {
        return false;
      }
    }
    return true; // nobody holds anything any more
  }

  @Override
  public void holdAgain() {
    Truce agreed = truce;
    truce = null;
    if (agreed != null) {
      agreed.goOn.countDown();
      while (thread.isAlive() && !await(agreed.held, Duration.ofMillis(1))) {
        // it comes, or the thread ends
      }
    }
  }

  private static void await(CountDownLatch latch) {
    while (!await(latch, Duration.ofSeconds(1))) {
      // whoever asked for it is sure to go on
    }
  }

  /// Interrupts are kept for later.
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

  /// Tells what is committed, and ends.
  @Override
  public void close() {
    closed = true;
    LockSupport.unpark(thread);
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
