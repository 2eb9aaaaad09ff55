package dev.verdigris.live;

import dev.verdigris.concurrent.Threads;
import dev.verdigris.sql.parser.Sql;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A pool of platform threads that run jobs from a queue. Each thread has its own
/// resources. Each of the first jobs starts a thread, so an unused pool costs nothing.
///
/// @param <T> the per-thread resources, which are created and closed on their thread
final class WorkerPool<T extends WorkerPool.Resources> implements AutoCloseable {
  /// The resources of one thread.
  interface Resources extends AutoCloseable {
    @Override
    void close();
  }

  private static final System.Logger LOG = System.getLogger(WorkerPool.class.getName());

  /// How long an extra thread waits for another job before it exits.
  private static final int KEEP_ALIVE_SECONDS = 10;

  /// How long a thread waits after a failure before it recreates its resources.
  private static final int RETRY_DELAY_MILLIS = 1_000;

  /// Bounded by its producers: at most one job per live query and one per stream.
  private final BlockingQueue<Consumer<T>> jobs = new LinkedBlockingQueue<>();

  private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
  private final AtomicLong startedJobs = new AtomicLong();
  private final String name;
  private final int count;
  private final Supplier<T> supplier;
  private int coreThreads; // guarded by this
  private long startedAtLastCheck;
  private volatile boolean closed;

  /// @param count the number of core threads
  WorkerPool(String name, int count, Supplier<T> supplier) {
    this.name = name;
    this.count = count;
    this.supplier = supplier;
  }

  private synchronized void startCoreThread() {
    if (coreThreads < count && !closed) {
      start(coreThreads++);
    }
  }

  private void start(int number) {
    Thread thread =
        Thread.ofPlatform()
            .daemon(false)
            .name(name + "-" + number)
            .stackSize(Sql.STACK_BYTES) // Some workers compare the syntax trees of client queries.
            .unstarted(() -> loop(number < count));
    threads.add(thread);
    thread.start();
  }

  /// A core thread retries after a failure, such as a full disk, because jobs are waiting for it.
  private void loop(boolean isCore) {
    try {
      while (!work(isCore) && isCore) {
        Thread.sleep(RETRY_DELAY_MILLIS);
      }
    } catch (InterruptedException _) {
      // Only close() interrupts these threads.
    } finally {
      threads.remove(Thread.currentThread());
    }
  }

  /// @return false if the worker failed
  private boolean work(boolean isCore) throws InterruptedException {
    try (T resources = supplier.get()) {
      while (!closed) {
        Consumer<T> job = isCore ? jobs.take() : jobs.poll(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS);
        if (job == null) {
          break;
        }
        startedJobs.incrementAndGet();
        run(job, resources);
      }
      return true;
    } catch (InterruptedException e) {
      throw e;
    } catch (Throwable e) { // The thread's top-level handler.
      LOG.log(System.Logger.Level.ERROR, "live query worker failed", e);
      return closed;
    }
  }

  private void run(Consumer<T> job, T resources) {
    try {
      job.accept(resources);
    } catch (RuntimeException e) { // A bug in one job must not stop the others.
      LOG.log(System.Logger.Level.ERROR, "live query job failed", e);
    }
  }

  /// Returns whether jobs are waiting.
  boolean hasQueuedJobs() {
    return !jobs.isEmpty();
  }

  /// Adds a thread if jobs are waiting and none has started since the last call, which means that
  /// all threads are busy with long jobs. Must be called periodically by one thread.
  ///
  /// @param maxThreads the maximum pool size
  void growIfStalled(int maxThreads) {
    long started = startedJobs.get();
    if (started == startedAtLastCheck && !jobs.isEmpty() && threads.size() < maxThreads) {
      start(Math.max(count, threads.size()));
    }
    startedAtLastCheck = started;
  }

  /// Submits a job without waiting for it. The job must not throw.
  void submit(Consumer<T> job) {
    jobs.add(job);
    startCoreThread();
  }

  /// Runs a job, waits for it, and returns its result or rethrows its failure.
  ///
  /// @throws BlockingReply.StoppedException if the pool is closed
  <R extends @Nullable Object> R call(Function<T, R> job) {
    var reply = new BlockingReply<R>();
    submit(resources -> reply.run(() -> job.apply(resources)));
    return reply.get(() -> closed && threads.isEmpty());
  }

  /// Waits for running jobs to finish and discards the queued ones.
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    threads.forEach(Thread::interrupt);
    List.copyOf(threads).forEach(Threads::join);
  }
}
