package dev.verdigris.live;

import dev.verdigris.sql.Sql;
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

/// Platform threads that do one job after the other, each with tools of its own.
///
/// @param <T> the tools, made and closed on their thread
final class WorkerPool<T extends WorkerPool.Tools> implements AutoCloseable {
  /// What a thread works with.
  interface Tools extends AutoCloseable {
    @Override
    void close();
  }

  private static final System.Logger LOG = System.getLogger(WorkerPool.class.getName());

  /// How long a thread that helped out waits for another job.
  private static final int HELPER_STAYS_SECONDS = 10;

  /// How long a thread whose tools failed waits before it makes others.
  private static final int REST_MILLIS = 1_000;

  /// Bounded by what asks: one job for each live query and for each stream.
  private final BlockingQueue<Consumer<T>> jobs = new LinkedBlockingQueue<>();

  private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
  private final AtomicLong begun = new AtomicLong();
  private final String name;
  private final int count;
  private final Supplier<T> supplier;
  private long begunBefore;
  private volatile boolean closed;

  /// @param count of threads that stay
  WorkerPool(String name, int count, Supplier<T> supplier) {
    this.name = name;
    this.count = count;
    this.supplier = supplier;
    for (int i = 0; i < count; i++) {
      start(i);
    }
  }

  private void start(int number) {
    Thread thread =
        Thread.ofPlatform()
            .daemon(false)
            .name(name + "-" + number)
            .stackSize(Sql.STACK_BYTES) // some compare the queries of clients
            .unstarted(() -> loop(number < count));
    threads.add(thread);
    thread.start();
  }

  /// One that stays begins anew after a failure, as when the disk was full: jobs wait for it.
  private void loop(boolean stays) {
    try {
      while (!work(stays) && stays) {
        Thread.sleep(REST_MILLIS);
      }
    } catch (InterruptedException _) {
      // closing: nobody else interrupts them
    } finally {
      threads.remove(Thread.currentThread());
    }
  }

  /// @return false if it failed
  private boolean work(boolean stays) throws InterruptedException {
    try (T tools = supplier.get()) {
      while (!closed) {
        Consumer<T> job = stays ? jobs.take() : jobs.poll(HELPER_STAYS_SECONDS, TimeUnit.SECONDS);
        if (job == null) {
          break;
        }
        begun.incrementAndGet();
        run(job, tools);
      }
      return true;
    } catch (InterruptedException e) {
      throw e;
    } catch (Throwable e) { // the root of the thread
      LOG.log(System.Logger.Level.ERROR, "live.crew-failed", e);
      return closed;
    }
  }

  private void run(Consumer<T> job, T tools) {
    try {
      job.accept(tools);
    } catch (RuntimeException e) { // a bug in one job is not the others' end
      LOG.log(System.Logger.Level.ERROR, "live.job-failed", e);
    }
  }

  /// Whether jobs wait.
  boolean areBehind() {
    return !jobs.isEmpty();
  }

  /// Takes on another thread if jobs wait and none was begun since the last call, as all are at
  /// long ones. To be called now and then by one thread.
  ///
  /// @param most threads in all
  void helpOut(int most) {
    long now = begun.get();
    if (now == begunBefore && !jobs.isEmpty() && threads.size() < most) {
      start(Math.max(count, threads.size()));
    }
    begunBefore = now;
  }

  /// Has a job done and does not wait. It must not throw.
  void submit(Consumer<T> job) {
    jobs.add(job);
  }

  /// Has a job done and waits for what it returns, or throws.
  ///
  /// @throws BlockingReply.Ended if the crew closes
  <R> R call(Function<T, R> job) {
    var answer = new BlockingReply<R>();
    jobs.add(tools -> answer.run(() -> job.apply(tools)));
    return answer.get(() -> closed && threads.isEmpty());
  }

  /// Lets the jobs under way finish and does none of the others.
  @Override
  public void close() {
    closed = true;
    threads.forEach(Thread::interrupt);
    boolean interrupted = false;
    for (Thread thread : List.copyOf(threads)) {
      while (thread.isAlive()) {
        try {
          thread.join();
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
