package dev.verdigris.store.reader;

import dev.verdigris.concurrent.Threads;
import dev.verdigris.crr.check.Digests;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.MemberTable;
import dev.verdigris.crr.versions.ChangesReader;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.ReaderActivity;
import dev.verdigris.store.StatementInfo;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.TrackedStatement;
import dev.verdigris.store.concurrent.BlockingResult;
import dev.verdigris.store.concurrent.WrappedCheckedException;
import dev.verdigris.store.connection.ClientSqlAuthorizer;
import dev.verdigris.store.connection.Connections;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A pool of reader threads. Each is started when it is needed and opens its read-only connection
/// for its first job, so startup does not wait for the connections and an idle node has few of them.
/// A [FairQueue] divides the readers among users.
public final class ReaderPool implements AutoCloseable {
  /// The number of jobs that one user may have queued. Further ones are rejected as busy.
  static final int WAITING_PER_USER_MAX = 1_024;

  /// How long a query waits for a reader before it is tried on a spare one.
  private static final Duration TRIAL_AFTER = Duration.ofMillis(100);

  /// The time limits of successive trials. As in a multilevel feedback queue, each has its own
  /// share of the readers, so that a trial waits only for those with the same limit.
  private static final List<Duration> TRIAL_LIMITS =
      List.of(Duration.ofMillis(50), Duration.ofSeconds(1));

  /// The owner of the node's own reads, which are never rejected: each has a waiting node thread.
  private static final Object NODE = new Object();

  /// Work for a reader thread.
  private static final class Job<T extends @Nullable Object> {
    private final Deadline deadline;
    private final Object owner;
    private final Function<Reader, T> work;
    private final BlockingResult<T> result = new BlockingResult<>();
    private volatile boolean isQueued = true;

    Job(Deadline deadline, Object owner, Function<Reader, T> work) {
      this.deadline = deadline;
      this.owner = owner;
      this.work = work;
    }

    void run(Reader reader) {
      if (!result.tryStart()) {
        return;
      }
      try {
        result.complete(runAttached(reader));
      } catch (Throwable e) {
        result.fail(WrappedCheckedException.unwrap(e));
      }
    }

    private T runAttached(Reader reader) {
      Deadline end = deadline.orWhen(reader.activity()::isInterrupted);
      deadline.attach(reader.connection(), StatementInfo.State.READING);
      try {
        return Connections.runUntil(end, reader.connection(), () -> work.apply(reader));
      } finally {
        deadline.detach();
      }
    }
  }

  /// A read connection and the objects that use it.
  ///
  /// @param authorizer enabled while a client query is compiled
  public record Reader(
      ReaderActivity activity,
      Connection connection,
      ClientSqlAuthorizer authorizer,
      EngineSql sql,
      ChangesReader changes,
      Digests digests,
      MemberTable members) {
    static Reader open(String name, ReaderFactory factory, int cacheKib) {
      return open(new ReaderActivity(name), factory, cacheKib);
    }

    private static Reader open(ReaderActivity activity, ReaderFactory factory, int cacheKib) {
      Connection connection = factory.open(cacheKib);
      var authorizer = new ClientSqlAuthorizer(null);
      connection.authorizer(authorizer);
      var sql = new EngineSql(connection);
      return new Reader(
          activity,
          connection,
          authorizer,
          sql,
          new ChangesReader(sql),
          new Digests(sql),
          new MemberTable(sql));
    }

    void close() {
      sql.close();
      connection.close();
    }
  }

  private final String name;
  private final ReaderFactory factory;
  private final List<ReaderActivity> activities = new ArrayList<>();
  private final ReentrantLock lock = new ReentrantLock();
  private final FairQueue<Job<?>> jobs; // guarded by lock, as are the next two fields
  private final List<Thread> threads = new ArrayList<>();

  /// The conditions of the idle threads. The last one is used first, because its cache is warm.
  private final ArrayDeque<Condition> idle = new ArrayDeque<>();

  private final AtomicLong closeRequests = new AtomicLong();
  private volatile boolean closed;
  private volatile int cacheKib;

  ReaderPool(String name, ReaderFactory factory, int count, int cacheKib) {
    this(name, factory, count, 0, cacheKib);
  }

  /// @param name the prefix of the thread names
  /// @param spare the number of further readers for users that find all others occupied
  ReaderPool(String name, ReaderFactory factory, int count, int spare, int cacheKib) {
    this.name = name;
    this.factory = factory;
    this.cacheKib = cacheKib;
    this.jobs = new FairQueue<>(count, spare);
    for (int i = 0; i < count + spare; i++) {
      activities.add(new ReaderActivity(name + "-" + i));
    }
  }

  /// Runs `work` on a reader and waits for its result. A statement that is running at the deadline
  /// is interrupted.
  <T extends @Nullable Object, X extends Exception> T call(
      Deadline deadline, Function<Reader, T> work) throws X {
    return this.<T, X>await(add(new Job<>(deadline, ownerOf(deadline), work)));
  }

  /// See [dev.verdigris.store.QueryExecutor#queryOrTrial].
  <T> T callOrTrial(
      Deadline deadline, Function<Reader, T> work, Function<Reader, Optional<T>> trial) {
    Job<T> job = add(new Job<>(deadline, ownerOf(deadline), work));
    if (!job.result.withdrawAfter(TRIAL_AFTER)) {
      return await(job);
    }
    remove(job);
    return runTrials(deadline, trial).orElseGet(() -> call(deadline, work));
  }

  /// @return nothing if the trial gave up or exceeded all limits
  private <T> Optional<T> runTrials(Deadline deadline, Function<Reader, Optional<T>> trial) {
    for (Duration limit : TRIAL_LIMITS) {
      var end = new AtomicReference<>(Deadline.NONE);
      BooleanSupplier isOver = () -> Objects.requireNonNull(end.get()).hasPassed();
      var job =
          new Job<Optional<T>>(
              deadline.orWhen(isOver),
              List.of(ownerOf(deadline), limit),
              reader -> {
                end.set(Deadline.after(limit));
                return trial.apply(reader);
              });
      try {
        return await(add(job));
      } catch (RuntimeException failure) {
        if (!isOver.getAsBoolean() || deadline.hasPassed()) {
          throw failure;
        }
      }
    }
    return Optional.empty();
  }

  private static Object ownerOf(Deadline deadline) {
    TrackedStatement statement = deadline.statement();
    return statement == null ? NODE : statement.origin().shareKey();
  }

  private <T extends @Nullable Object, X extends Exception> T await(Job<T> job) throws X {
    try {
      return job.result.<X>get(job.deadline);
    } finally {
      if (job.isQueued) {
        remove(job);
      }
    }
  }

  private <T extends @Nullable Object> Job<T> add(Job<T> job) {
    lock.lock();
    try {
      if (closed) {
        throw closedException();
      }
      if (!NODE.equals(job.owner) && jobs.waiting(job.owner) >= WAITING_PER_USER_MAX) {
        throw new StoreException(
            StoreException.Reason.BUSY,
            WAITING_PER_USER_MAX + " queries of this user are waiting for a reader; retry later");
      }
      jobs.add(job.owner, job);
      wakeReader();
      return job;
    } finally {
      lock.unlock();
    }
  }

  private void remove(Job<?> job) {
    lock.lock();
    try {
      jobs.remove(job.owner, job);
    } finally {
      lock.unlock();
    }
  }

  /// Wakes or starts a thread if a job may run. The caller holds the lock.
  private void wakeReader() {
    if (closed || !jobs.hasRunnable()) {
      return;
    }
    Condition reader = idle.pollLast();
    if (reader != null) {
      reader.signal();
    } else if (threads.size() < activities.size()) {
      ReaderActivity activity = activities.get(threads.size());
      threads.add(
          Thread.ofPlatform()
              .name(name + "-" + threads.size())
              .daemon(false)
              .start(() -> loop(activity)));
    }
  }

  /// Releases the slot of the previous job, and waits for the next one.
  ///
  /// @return null if none arrived in time, or after [#closeIdleConnections]
  private @Nullable Job<?> take(@Nullable Job<?> previous, Condition wakeUp, long timeoutNanos)
      throws InterruptedException {
    lock.lock();
    try {
      if (previous != null) {
        jobs.finish(previous.owner);
      }
      Job<?> job = jobs.start();
      long seen = closeRequests.get();
      for (long nanos = timeoutNanos;
          job == null && nanos > 0 && !closed && seen == closeRequests.get();
          job = jobs.start()) {
        idle.addLast(wakeUp);
        try {
          nanos = wakeUp.awaitNanos(nanos);
        } finally {
          idle.remove(wakeUp);
        }
      }
      if (job != null) {
        job.isQueued = false;
        wakeReader();
      }
      return job;
    } finally {
      lock.unlock();
    }
  }

  /// Makes the idle readers close their connections. Each holds its own parsed schema, which
  /// takes about 4 kB per replicated column.
  void closeIdleConnections() {
    lock.lock();
    try {
      closeRequests.incrementAndGet();
      idle.forEach(Condition::signal);
    } finally {
      lock.unlock();
    }
  }

  /// Sets the page cache size of each reader, effective from its next job.
  void setCacheSize(int kib) {
    cacheKib = kib;
  }

  /// Returns the activity of each reader.
  List<ReaderActivity> activities() {
    return Collections.unmodifiableList(activities);
  }

  private static StoreException closedException() {
    return new StoreException(StoreException.Reason.CLOSED, "the store is closed");
  }

  private void loop(ReaderActivity activity) {
    Reader reader = null;
    int appliedCacheKib = cacheKib;
    Condition wakeUp = lock.newCondition();
    Job<?> job = null;
    try {
      while (!closed) {
        long seen = closeRequests.get();
        job = take(job, wakeUp, job == null ? Long.MAX_VALUE : Connections.IDLE_TIMEOUT.toNanos());
        if (job == null) {
          if (reader != null && seen != closeRequests.get()) {
            reader.close();
            reader = null;
          } else if (reader != null) {
            Connections.releaseMemory(reader.connection());
          }
          continue;
        }
        if (job.deadline.hasPassed()) {
          job.result.fail(job.deadline.expiredWhileWaiting("a database reader"));
          continue;
        }
        try {
          reader = reader != null ? reader : Reader.open(activity, factory, appliedCacheKib);
        } catch (SqliteException e) {
          job.result.fail(
              new StoreException(
                  StoreException.Reason.BUSY,
                  "cannot open another database connection: " + e.getMessage(),
                  e));
          continue;
        }
        if (appliedCacheKib != cacheKib) {
          appliedCacheKib = cacheKib;
          Connections.setCacheSize(reader.connection(), appliedCacheKib);
        }
        activity.begin();
        job.run(reader);
        activity.end();
      }
    } catch (InterruptedException _) {
      // Only close() interrupts a reader.
    } finally {
      if (reader != null) {
        reader.close();
      }
    }
  }

  /// Finishes the running jobs and rejects the queued ones.
  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      jobs.drain().forEach(job -> job.result.fail(closedException()));
      idle.forEach(Condition::signal);
    } finally {
      lock.unlock();
    }
    threads.forEach(Thread::interrupt);
    threads.forEach(Threads::join);
  }
}
