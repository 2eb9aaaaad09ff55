package dev.verdigris.store.reader;

import dev.verdigris.crr.check.Digests;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.MemberTable;
import dev.verdigris.crr.versions.ChangesReader;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.ReaderActivity;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.concurrent.BlockingResult;
import dev.verdigris.store.concurrent.Threads;
import dev.verdigris.store.concurrent.WrappedCheckedException;
import dev.verdigris.store.connection.ClientSqlAuthorizer;
import dev.verdigris.store.connection.Connections;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A pool of reader threads. Each opens its read-only connection for its first job, so startup does
/// not wait for the connections and an idle node has few of them.
public final class ReaderPool implements AutoCloseable {
  /// The capacity of the job queue. When it is full, callers block.
  static final int QUEUE_CAPACITY = 256;

  /// Work for a reader thread.
  private interface Job {
    void run(Reader reader);

    void reject(StoreException reason);

    Deadline deadline();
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

  private final ReaderFactory factory;
  private final BlockingQueue<Job> jobs = new ArrayBlockingQueue<>(QUEUE_CAPACITY);
  private final List<ReaderActivity> activities = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean closed;
  private volatile int cacheKib;

  /// @param name the prefix of the thread names
  ReaderPool(String name, ReaderFactory factory, int count, int cacheKib) {
    this.factory = factory;
    this.cacheKib = cacheKib;
    for (int i = 0; i < count; i++) {
      String thread = name + "-" + i;
      var activity = new ReaderActivity(thread);
      activities.add(activity);
      threads.add(Thread.ofPlatform().name(thread).start(() -> loop(activity)));
    }
  }

  /// Runs `work` on the next free reader and waits for its result. A statement that is running at
  /// the deadline is interrupted.
  <T extends @Nullable Object, X extends Exception> T call(
      Deadline deadline, Function<Reader, T> work) throws X {
    var result = new BlockingResult<T>();
    add(
        new Job() {
          @Override
          public void run(Reader reader) {
            if (!result.tryStart()) {
              return;
            }
            try {
              Deadline end = deadline.orWhen(reader.activity()::isInterrupted);
              result.complete(
                  Connections.runUntil(end, reader.connection(), () -> work.apply(reader)));
            } catch (Throwable e) {
              result.fail(WrappedCheckedException.unwrap(e));
            }
          }

          @Override
          public void reject(StoreException reason) {
            result.fail(reason);
          }

          @Override
          public Deadline deadline() {
            return deadline;
          }
        });
    return result.get(deadline);
  }

  /// Queues a job for the next free reader. Blocks while the queue is full.
  ///
  /// @throws StoreException if the queue is still full at the job's deadline
  private void add(Job job) {
    try {
      long wait = job.deadline().remainingNanos(Long.MAX_VALUE);
      if (closed) {
        throw new StoreException(StoreException.Reason.CLOSED, "the store is closed");
      }
      if (!jobs.offer(job, wait, TimeUnit.NANOSECONDS)) {
        throw timeoutException();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StoreException(
          StoreException.Reason.CLOSED, "interrupted while waiting for a database reader");
    }
    if (closed) { // The pool was closed after the first check, so no reader may take the job.
      rejectQueued();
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

  private static StoreException timeoutException() {
    return new StoreException(
        StoreException.Reason.DEADLINE,
        "the request timed out while waiting for a database reader");
  }

  private void loop(ReaderActivity activity) {
    Reader reader = null;
    int appliedCacheKib = cacheKib;
    try {
      while (!closed) {
        Job job = jobs.poll(Connections.IDLE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        if (job == null) {
          if (reader != null) {
            Connections.releaseMemory(reader.connection());
          }
          job = jobs.take();
        }
        if (job.deadline().hasPassed()) {
          job.reject(timeoutException());
          continue;
        }
        try {
          reader = reader != null ? reader : Reader.open(activity, factory, appliedCacheKib);
        } catch (SqliteException e) {
          job.reject(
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

  private void rejectQueued() {
    for (Job job = jobs.poll(); job != null; job = jobs.poll()) {
      job.reject(new StoreException(StoreException.Reason.CLOSED, "the store is closed"));
    }
  }

  /// Finishes the running jobs and rejects the queued ones.
  @Override
  public void close() {
    closed = true;
    threads.forEach(Thread::interrupt);
    threads.forEach(Threads::join);
    rejectQueued();
  }
}
