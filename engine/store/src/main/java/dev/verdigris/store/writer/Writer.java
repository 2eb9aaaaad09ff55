package dev.verdigris.store.writer;

import dev.verdigris.concurrent.Threads;
import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.sqlite.Checkpoint;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.LocalResult;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.concurrent.BlockingResult;
import dev.verdigris.store.connection.Connections;
import dev.verdigris.store.replica.ReplicaCore;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The thread that owns the [ReplicaCore] of a `Store`. It runs one job at a
/// time, client jobs before replication jobs, and each kind in arrival order.
///
/// While transactions arrive one at a time, it lends the replica to the submitting thread, which
/// would otherwise just wait: two thread wake-ups cost more than writing a row. The borrower acts
/// as the writer until its transaction ends, and "the writer thread" elsewhere includes it. Under
/// contention, the writer's own thread runs all transactions, in larger groups.
public final class Writer implements AutoCloseable {
  /// The capacity of the replication queue. The node submits one batch and waits for its result;
  /// the rest is for occasional maintenance jobs.
  static final int REMOTE_JOBS_MAX = 16;

  /// The number of consecutive client jobs while a replication job is queued. A busy node slows
  /// replication down but never starves it.
  static final int CONSECUTIVE_LOCAL_JOBS_MAX = 64;

  /// Transactions from a single client are further apart than this. Those from several clients are
  /// cheaper in groups.
  private static final long SINGLE_CLIENT_GAP_NANOS = 20_000;

  /// After this long without a write, no client is waiting to send its next one. A commit is then
  /// announced before its client gets the response, so that peers receive it sooner.
  private static final long QUIET_NANOS = 1_000_000;

  /// Work for the writer. A job reports a failure to its caller, and throws it only if it is fatal
  /// for the writer.
  public sealed interface Job permits ExclusiveJob, LocalTransaction {
    /// Called instead of running the job.
    void reject(StoreException reason);

    /// Returns the deadline by which the job must start.
    Deadline deadline();
  }

  /// A job that has exclusive use of the replica and is not part of a group commit.
  non-sealed interface ExclusiveJob extends Job {
    /// Runs the job on the writer thread.
    void run(ReplicaCore replica);
  }

  /// Frees the memory of an idle write connection.
  private record ReleaseMemory() implements ExclusiveJob {
    @Override
    public void run(ReplicaCore replica) {
      replica.storage().releaseMemory();
    }

    @Override
    public void reject(StoreException reason) {}

    @Override
    public Deadline deadline() {
      return Deadline.NONE;
    }
  }

  private final ReplicaCore replica;
  private final GroupCommit groupCommit;
  private final int localJobsMax;
  private final CommitNotifier notifier;
  private final DiskMonitor disk;
  private final Consumer<Throwable> onFailure;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final Deque<Job> local = new ArrayDeque<>();
  private final Deque<Job> remote = new ArrayDeque<>();
  private final Thread thread;
  private int consecutiveLocalJobs;
  private boolean isFree; // No thread is using the replica.
  private boolean isContended; // A job arrived while the last one was running.
  private volatile long lastUsedNanos; // When the replica was last used.
  private boolean isIdle; // The replica is unused and has freed its memory.
  private boolean closed;
  private volatile boolean hasPendingNotifications;
  private volatile @Nullable Throwable failureCause;

  /// @param onFailure receives the cause if the writer stops for any reason other than [#close]
  public Writer(
      ReplicaCore replica,
      GroupCommit groupCommit,
      int localJobsMax,
      CommitNotifier notifier,
      DiskMonitor disk,
      Consumer<Throwable> onFailure) {
    this.replica = replica;
    this.groupCommit = groupCommit;
    this.localJobsMax = localJobsMax;
    this.notifier = notifier;
    this.disk = disk;
    this.onFailure = onFailure;
    this.thread = Thread.ofPlatform().name("writer").unstarted(this::loop);
  }

  public void start() {
    thread.start();
  }

  /// @throws StoreException if the queue is full or the writer is closed
  public void addLocal(Job job) {
    add(job, local, localJobsMax);
  }

  /// @throws StoreException if the queue is full or the writer is closed
  void addRemote(Job job) {
    add(job, remote, REMOTE_JOBS_MAX);
  }

  private void add(Job job, Deque<Job> queue, int limit) {
    lock.lock();
    try {
      if (closed) {
        throw closedException();
      }
      if (queue.size() >= limit) {
        throw new StoreException(
            StoreException.Reason.BUSY,
            limit + " transactions are already waiting for the database; retry later");
      }
      queue.addLast(job);
      if (isFree) {
        changed.signal();
      } else { // The current user of the replica checks the queues when it is done.
        isContended = true;
      }
    } finally {
      lock.unlock();
    }
  }

  /// Runs a client transaction and waits until it is committed.
  ///
  /// @throws StoreException if the queue is full, or the deadline passes while it is queued
  public <T extends @Nullable Object, X extends Exception> LocalResult<T> runAndAwait(
      LocalTransaction<T, X> transaction) throws X {
    run(transaction);
    return transaction.await();
  }

  /// Submits a transaction for a caller that waits for it. Runs it on the calling thread if the
  /// writer is idle.
  ///
  /// @throws StoreException if the queue is full
  private void run(LocalTransaction<?, ?> transaction) {
    if (Thread.currentThread().isVirtual() || !tryBorrow()) {
      addLocal(transaction);
      return;
    }
    boolean interrupted = Thread.interrupted(); // The interrupt is for the caller, not the writer.
    deliverPendingNotifications();
    try {
      if (!rejectIfExpired(transaction)) {
        groupCommit.run(transaction, this::nextGroupMember);
      }
    } catch (Throwable e) { // Same handling as in the writer's own thread.
      stopWithFailure(e);
    } finally {
      hasPendingNotifications = true;
      returnReplica();
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// Submits a transaction for a thread that must not block. It runs on that thread if the writer
  /// is idle and it finishes quickly, and otherwise on the writer's own thread.
  ///
  /// @throws StoreException if the queue is full
  public void runInlineOrQueue(LocalTransaction<?, ?> transaction) {
    boolean wasQuiet = hasBeenUnusedFor(QUIET_NANOS);
    if (!hasBeenUnusedFor(SINGLE_CLIENT_GAP_NANOS) || !tryBorrow()) {
      addLocal(transaction);
      return;
    }
    boolean finished = true;
    try {
      finished = rejectIfExpired(transaction) || groupCommit.tryRunInline(transaction);
    } catch (Throwable e) { // Same handling as in the writer's own thread.
      stopWithFailure(e);
    } finally {
      hasPendingNotifications = true;
      returnReplica();
    }
    if (!finished) {
      addLocal(transaction);
    } else if (wasQuiet) {
      deliverPendingNotifications();
    }
  }

  private boolean hasBeenUnusedFor(long nanos) {
    return System.nanoTime() - lastUsedNanos >= nanos;
  }

  /// Delivers the pending notifications for versions that a borrowing thread has written. The
  /// writer's own thread delivers its notifications itself. May be called from any thread.
  public void deliverPendingNotifications() {
    if (hasPendingNotifications) {
      hasPendingNotifications = false;
      deliverNotifications();
    }
  }

  private void deliverNotifications() {
    try {
      notifier.tryDeliver();
      // The replica may be lent out, so the writer thread has to close it later.
    } catch (Throwable e) {
      stopWithFailure(e);
    }
  }

  private boolean tryBorrow() {
    lock.lock();
    try {
      boolean acquired = isFree && !isContended && !closed && local.isEmpty() && remote.isEmpty();
      if (acquired) {
        isFree = false;
      }
      return acquired;
    } finally {
      lock.unlock();
    }
  }

  private void returnReplica() {
    lock.lock();
    try {
      isFree = true;
      lastUsedNanos = System.nanoTime();
      if (closed || isIdle || !local.isEmpty() || !remote.isEmpty()) {
        isIdle = false;
        changed.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Returns whether a job or a shutdown is waiting for the current job to end.
  public boolean hasWaiting() {
    lock.lock();
    try {
      return closed || !local.isEmpty() || !remote.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  /// Identifies the running job if others are waiting for it. Returns 0 otherwise.
  public long blockingJob() {
    lock.lock();
    try {
      // The time changes whenever a job ends.
      return isFree || local.isEmpty() && remote.isEmpty() ? 0 : lastUsedNanos | 1;
    } finally {
      lock.unlock();
    }
  }

  private StoreException closedException() {
    Throwable cause = failureCause;
    return new StoreException(
        StoreException.Reason.CLOSED,
        cause == null ? "the store is closed" : "the store has stopped: " + cause);
  }

  /// Returns the error that stopped the writer, or null if there is none.
  public @Nullable Throwable failureCause() {
    return failureCause;
  }

  private void loop() {
    try {
      markFree();
      for (Job job = next(); job != null; job = next()) {
        if (!rejectIfExpired(job)) {
          switch (job) {
            case ExclusiveJob exclusive -> exclusive.run(replica);
            case LocalTransaction<?, ?> first -> groupCommit.run(first, this::nextGroupMember);
          }
        }
        markFree();
        deliverNotifications();
      }
      if (failureCause == null) {
        finalCheckpoint();
      }
    } catch (Throwable e) { // Top of the thread: a bug or an unusable database.
      stopWithFailure(e);
    } finally {
      Throwable cause = failureCause;
      if (cause != null) {
        onFailure.accept(cause);
      }
      rejectAll();
      replica.close();
    }
  }

  /// Allows other threads to borrow the replica, even while notifications are being delivered.
  private void markFree() {
    lock.lock();
    try {
      isFree = true;
      lastUsedNanos = isIdle ? lastUsedNanos : System.nanoTime();
    } finally {
      lock.unlock();
    }
  }

  /// SQLite runs this checkpoint itself when the last connection closes, but reports no errors.
  private void finalCheckpoint() {
    try {
      replica.connection().checkpoint(Checkpoint.Mode.PASSIVE);
    } catch (SqliteException failure) {
      if (isFatal(failure)) {
        throw failure;
      }
    }
  }

  /// Stops the writer permanently because of a fatal error. May be called from any thread.
  public void stopWithFailure(Throwable cause) {
    lock.lock();
    try {
      if (failureCause == null) {
        closed = true;
        failureCause = cause;
        changed.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Runs internal work in the replication queue and waits for its result.
  ///
  /// @throws StoreException if the queue is full or the writer stops first
  public <T> T call(Function<ReplicaCore, T> work) {
    var result = new BlockingResult<T>();
    addRemote(
        new ExclusiveJob() {
          @Override
          public void run(ReplicaCore ownedReplica) {
            try {
              result.complete(work.apply(ownedReplica));
            } catch (Throwable e) {
              result.fail(e);
              if (isFatal(e)) {
                throw e;
              }
            }
          }

          @Override
          public void reject(StoreException reason) {
            result.fail(reason);
          }

          @Override
          public Deadline deadline() {
            return Deadline.NONE;
          }
        });
    return result.get(Deadline.NONE);
  }

  /// Runs `work` in the queue of client jobs and waits for its result. A statement that is running
  /// at the deadline is interrupted.
  public <T extends @Nullable Object> T callLocal(
      Deadline deadline, Function<ReplicaCore, T> work) {
    var job = new BlockingJob<T>(deadline, work, disk);
    addLocal(job);
    return job.await();
  }

  /// Like [#callLocal], for work without a result or deadline.
  public void runLocal(Consumer<ReplicaCore> work) {
    this.<@Nullable Object>callLocal(
        Deadline.NONE,
        ownedReplica -> {
          work.accept(ownedReplica);
          return null;
        });
  }

  /// Runs `onWriter` on the writer thread, then passes its result to `onCaller` on the calling
  /// thread. The writer runs no other job until both have returned.
  public <T> T whilePaused(Function<ReplicaCore, T> onWriter, Consumer<T> onCaller) {
    var result = new BlockingResult<T>();
    var resume = new CountDownLatch(1);
    addLocal(
        new ExclusiveJob() {
          @Override
          public void run(ReplicaCore ownedReplica) {
            result.complete(onWriter.apply(ownedReplica));
            Threads.await(resume);
          }

          @Override
          public void reject(StoreException reason) {
            result.fail(reason);
          }

          @Override
          public Deadline deadline() {
            return Deadline.NONE;
          }
        });
    T value = result.get(Deadline.NONE);
    try {
      onCaller.accept(value);
    } finally {
      resume.countDown();
    }
    return value;
  }

  private static boolean rejectIfExpired(Job job) {
    boolean expired = job.deadline().hasPassed();
    if (expired) {
      job.reject(
          new StoreException(
              StoreException.Reason.DEADLINE,
              "the request timed out while waiting for the database"));
    }
    return expired;
  }

  /// Returns the next job if it may join the current group, otherwise null.
  private @Nullable LocalTransaction<?, ?> nextGroupMember() {
    lock.lock();
    try {
      while (!closed
          && mayRunLocalJob()
          && local.peekFirst() instanceof LocalTransaction<?, ?> transaction
          && transaction.groupable()) {
        local.removeFirst();
        consecutiveLocalJobs++;
        if (!rejectIfExpired(transaction)) {
          return transaction;
        }
      }
      return null;
    } finally {
      lock.unlock();
    }
  }

  private @Nullable Job next() {
    lock.lock();
    try {
      while (!isFree || !closed && local.isEmpty() && remote.isEmpty()) {
        if (awaitWork()) {
          isFree = false;
          isIdle = true;
          return new ReleaseMemory();
        }
      }
      isFree = false;
      if (closed) {
        return null;
      }
      isIdle = false;
      isContended = local.size() + remote.size() > 1;
      if (!local.isEmpty() && mayRunLocalJob()) {
        consecutiveLocalJobs++;
        return local.pollFirst();
      }
      consecutiveLocalJobs = 0;
      return remote.pollFirst();
    } finally {
      lock.unlock();
    }
  }

  /// Waits for a state change or for the idle timeout.
  ///
  /// @return whether the idle timeout has elapsed, so that the replica should free its memory
  @SuppressWarnings("WaitNotInLoop") // The caller loops.
  private boolean awaitWork() {
    if (isIdle) {
      changed.awaitUninterruptibly();
      return false;
    }
    long idle = isFree ? System.nanoTime() - lastUsedNanos : 0;
    if (idle >= Connections.IDLE_TIMEOUT.toNanos()) {
      return true;
    }
    try {
      changed.awaitNanos(Connections.IDLE_TIMEOUT.toNanos() - idle);
    } catch (InterruptedException _) {
      // Ignored: only close() stops the writer.
    }
    return false;
  }

  private boolean mayRunLocalJob() {
    return remote.isEmpty() || consecutiveLocalJobs < CONSECUTIVE_LOCAL_JOBS_MAX;
  }

  private void rejectAll() {
    lock.lock();
    try {
      closed = true;
      local.forEach(job -> job.reject(closedException()));
      remote.forEach(job -> job.reject(closedException()));
      local.clear();
      remote.clear();
    } finally {
      lock.unlock();
    }
  }

  /// Returns whether an error makes further writes impossible. A full or failing disk does not,
  /// because it may recover.
  static boolean isFatal(Throwable thrown) {
    return thrown instanceof InvariantViolationError
        || thrown instanceof SqliteException failure && failure.isFatal() && !failure.isDiskError();
  }

  /// Finishes the running job, rejects the queued ones and closes the replica.
  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      changed.signal();
    } finally {
      lock.unlock();
    }
    Threads.join(thread);
  }
}
