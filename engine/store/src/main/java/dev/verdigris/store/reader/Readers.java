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
import dev.verdigris.store.concurrent.Checked;
import dev.verdigris.store.concurrent.Threads;
import dev.verdigris.store.connection.ClientSqlAuthorizer;
import dev.verdigris.store.connection.Connections;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Threads that read, each with a read-only connection of its own from its first job on: a node
/// that starts does not wait for them, and a quiet one has few.
public final class Readers implements AutoCloseable {
  /// Jobs that may wait for a reader; beyond it callers wait to hand theirs over.
  static final int WAITING_MAX = 256;

  /// What a reader does.
  private interface Job {
    void run(Reader reader);

    void refuse(StoreException why);

    Deadline deadline();
  }

  /// One connection and what stands on it.
  ///
  /// @param guard on while a client's query is compiled
  public record Reader(
      ReaderActivity activity,
      Connection connection,
      ClientSqlAuthorizer guard,
      EngineSql sql,
      ChangesReader changes,
      Digests digests,
      MemberTable members) {
    static Reader open(String name, Path file, int cacheKib) {
      return open(new ReaderActivity(name), file, cacheKib);
    }

    private static Reader open(ReaderActivity activity, Path file, int cacheKib) {
      Connection connection = Connections.reader(file, cacheKib);
      var guard = new ClientSqlAuthorizer(null);
      connection.authorizer(guard);
      var sql = new EngineSql(connection);
      return new Reader(
          activity,
          connection,
          guard,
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

  private final Path file;
  private final BlockingQueue<Job> jobs = new ArrayBlockingQueue<>(WAITING_MAX);
  private final List<ReaderActivity> activities = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean closed;
  private volatile int cacheKib;

  /// @param name of the threads, before their number
  Readers(String name, Path file, int count, int cacheKib) {
    this.file = file;
    this.cacheKib = cacheKib;
    for (int i = 0; i < count; i++) {
      String thread = name + "-" + i;
      var activity = new ReaderActivity(thread);
      activities.add(activity);
      threads.add(Thread.ofPlatform().name(thread).start(() -> loop(activity)));
    }
  }

  /// Runs `work` on the next free reader and waits for its result. A statement that is running at the
  /// deadline is interrupted.
  <T extends @Nullable Object, X extends Exception> T call(
      Deadline deadline, Function<Reader, T> work) throws X {
    var result = new BlockingResult<T>();
    add(
        new Job() {
          @Override
          public void run(Reader reader) {
            if (!result.begin()) {
              return;
            }
            try {
              Deadline end = deadline.orWhen(reader.activity()::isInterrupted);
              result.complete(
                  Connections.runUntil(end, reader.connection(), () -> work.apply(reader)));
            } catch (Throwable e) {
              result.fail(Checked.unwrap(e));
            }
          }

          @Override
          public void refuse(StoreException reason) {
            result.fail(reason);
          }

          @Override
          public Deadline deadline() {
            return deadline;
          }
        });
    return result.get(deadline);
  }

  /// Hands a job to the next free reader, and waits for room if too many are waiting.
  ///
  /// @throws StoreException if there is none before the job's deadline
  private void add(Job job) {
    try {
      long wait = job.deadline().remainingNanos(Long.MAX_VALUE);
      if (closed) {
        throw new StoreException(StoreException.Reason.CLOSED, "the store is closed");
      }
      if (!jobs.offer(job, wait, TimeUnit.NANOSECONDS)) {
        throw late();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StoreException(StoreException.Reason.CLOSED, "interrupted");
    }
    if (closed) { // closed between the look and the offer: nobody may take it any more
      refuseWaiting();
    }
  }

  /// Gives each reader other memory for pages, before its next job.
  void useCache(int kib) {
    cacheKib = kib;
  }

  /// What each reader is at.
  List<ReaderActivity> activities() {
    return Collections.unmodifiableList(activities);
  }

  private static StoreException late() {
    return new StoreException(
        StoreException.Reason.DEADLINE,
        "all readers were busy for as long as the request may take");
  }

  private void loop(ReaderActivity activity) {
    Reader reader = null;
    int usedKib = cacheKib;
    try {
      while (!closed) {
        Job job = jobs.poll(Connections.IDLE.toNanos(), TimeUnit.NANOSECONDS);
        if (job == null) {
          if (reader != null) {
            Connections.release(reader.connection());
          }
          job = jobs.take();
        }
        if (job.deadline().hasPassed()) {
          job.refuse(late());
          continue;
        }
        try {
          reader = reader != null ? reader : Reader.open(activity, file, usedKib);
        } catch (SqliteException e) {
          job.refuse(
              new StoreException(
                  StoreException.Reason.BUSY,
                  "the database cannot be opened once more: " + e.getMessage(),
                  e));
          continue;
        }
        if (usedKib != cacheKib) {
          usedKib = cacheKib;
          Connections.useCache(reader.connection(), usedKib);
        }
        activity.begin();
        job.run(reader);
        activity.end();
      }
    } catch (InterruptedException _) {
      // closing: nobody else interrupts a reader
    } finally {
      if (reader != null) {
        reader.close();
      }
    }
  }

  private void refuseWaiting() {
    for (Job job = jobs.poll(); job != null; job = jobs.poll()) {
      job.refuse(new StoreException(StoreException.Reason.CLOSED, "the store is closed"));
    }
  }

  /// Lets the jobs under way finish and refuses those that wait.
  @Override
  public void close() {
    closed = true;
    threads.forEach(Thread::interrupt);
    threads.forEach(Threads::join);
    refuseWaiting();
  }
}
