package dev.verdigris.store.writer;

import dev.verdigris.model.InvariantViolation;
import dev.verdigris.sqlite.Checkpoint;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.LocalResult;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.concurrent.BlockingResult;
import dev.verdigris.store.concurrent.Threads;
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

/// The thread that owns the [ReplicaCore] of a [Store]: does one job after the other, clients' before
/// the cluster's, each kind in the order it came.
///
/// While transactions come one at a time, it lends the replica to the thread that brings one and
/// would only wait for it: to wake one thread and then the other costs more than to write a row.
/// Whoever borrows it is the writer until the transaction has ended, and "the writer's thread"
/// everywhere else means that one too. When several come at a time the thread does them all, in
/// larger groups.
public final class Writer implements AutoCloseable {
  /// Remote batches that may wait. The node sends one and waits for its answer; a few more leave
  /// room for the odd maintenance job.
  static final int REMOTE_JOBS_MAX = 16;

  /// Clients' jobs done in a row while a remote one waits: the cluster is slowed by a busy node,
  /// but never stopped.
  static final int LOCAL_JOBS_IN_A_ROW_MAX = 64;

  /// Transactions of one client are further apart than this; those of several are cheaper as
  /// groups.
  private static final long APART_NANOS = 20_000;

  /// What the writer does. Unless it means the end of the writer, a failure is told to whoever
  /// waits for the job and not thrown.
  sealed interface Job permits Alone, LocalTransaction {
    /// The job will not run.
    void refuse(StoreException why);

    /// The deadline for being begun.
    Deadline deadline();
  }

  /// A job that has the replica to itself.
  public non-sealed interface Alone extends Job {
    /// Runs on the writer's thread.
    void run(ReplicaCore replica);
  }

  /// Gives back memory that is for those who write.
  private record Release() implements Alone {
    @Override
    public void run(ReplicaCore replica) {
      replica.storage().releaseMemory();
    }

    @Override
    public void refuse(StoreException why) {}

    @Override
    public Deadline deadline() {
      return Deadline.NONE;
    }
  }

  private final ReplicaCore replica;
  private final GroupCommit groupCommit;
  private final int localJobsMax;
  private final CommitNotifier announcements;
  private final DiskWatch disk;
  private final Consumer<Throwable> stopped;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final Deque<Job> local = new ArrayDeque<>();
  private final Deque<Job> remote = new ArrayDeque<>();
  private final Thread thread;
  private int localInARow;
  private boolean isFree; // nobody uses the replica
  private boolean isCrowded; // somebody came while the last job ran
  private volatile long usedNanos; // when it was last used
  private boolean isIdle; // and has given back its memory
  private boolean closed;
  private volatile boolean isLeftUntold;
  private volatile @Nullable Throwable death;

  /// @param stopped is told what ended the writer, if not [#close]
  public Writer(
      ReplicaCore replica,
      GroupCommit groupCommit,
      int localJobsMax,
      CommitNotifier announcements,
      DiskWatch disk,
      Consumer<Throwable> stopped) {
    this.replica = replica;
    this.groupCommit = groupCommit;
    this.localJobsMax = localJobsMax;
    this.announcements = announcements;
    this.disk = disk;
    this.stopped = stopped;
    this.thread = Thread.ofPlatform().name("writer").unstarted(this::loop);
  }

  public void start() {
    thread.start();
  }

  /// @throws StoreException if there is no room
  public void addLocal(Job job) {
    add(job, local, localJobsMax);
  }

  /// @throws StoreException if there is no room
  void addRemote(Job job) {
    add(job, remote, REMOTE_JOBS_MAX);
  }

  private void add(Job job, Deque<Job> queue, int limit) {
    lock.lock();
    try {
      if (closed) {
        throw closedNow();
      }
      if (queue.size() >= limit) {
        throw new StoreException(
            StoreException.Reason.BUSY,
            limit + " transactions are waiting for the database already");
      }
      queue.addLast(job);
      if (isFree) {
        changed.signal();
      } else { // whoever uses the replica looks when done
        isCrowded = true;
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

  /// Has a transaction run for a caller that waits for it, on the caller's thread if nobody else
  /// writes.
  ///
  /// @throws StoreException if there is no room
  private void run(LocalTransaction<?, ?> transaction) {
    if (Thread.currentThread().isVirtual() || !borrow()) {
      addLocal(transaction);
      return;
    }
    boolean interrupted = Thread.interrupted(); // meant for who waits, and not for the writer
    announce();
    try {
      if (!isLate(transaction)) {
        groupCommit.run(transaction, this::nextToShare);
      }
    } catch (Throwable e) { // as at the root of the writer's own thread
      die(e);
    } finally {
      isLeftUntold = true;
      giveBack();
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// As [#run] for a thread that serves others as well and must not wait: the transaction runs
  /// there if it is brief and nobody else writes, and on the writer's own thread if not.
  ///
  /// @throws StoreException if there is no room
  public void runBriefly(LocalTransaction<?, ?> transaction) {
    if (!isApart() || !borrow()) {
      addLocal(transaction);
      return;
    }
    boolean isOver = true;
    try {
      isOver = isLate(transaction) || groupCommit.runBriefly(transaction);
    } catch (Throwable e) { // as at the root of the writer's own thread
      die(e);
    } finally {
      isLeftUntold = true;
      giveBack();
    }
    if (!isOver) {
      addLocal(transaction);
    }
  }

  /// Whether some time has passed since the last transaction, as it does when one client writes.
  private boolean isApart() {
    return System.nanoTime() - usedNanos >= APART_NANOS;
  }

  /// Tells of versions that a borrower has written, if nobody has yet. The writer's own thread
  /// tells of its own. From any thread.
  public void announce() {
    if (isLeftUntold) {
      isLeftUntold = false;
      tell();
    }
  }

  private void tell() {
    try {
      announcements.tellRest();
    } catch (Throwable e) { // the replica may be lent: its end is waited for
      die(e);
    }
  }

  private boolean borrow() {
    lock.lock();
    try {
      boolean isOurs = isFree && !isCrowded && !closed && local.isEmpty() && remote.isEmpty();
      if (isOurs) {
        isFree = false;
      }
      return isOurs;
    } finally {
      lock.unlock();
    }
  }

  private void giveBack() {
    lock.lock();
    try {
      isFree = true;
      usedNanos = System.nanoTime();
      if (closed || isIdle || !local.isEmpty() || !remote.isEmpty()) {
        isIdle = false;
        changed.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Whether somebody waits for the job under way to end.
  public boolean hasWaiting() {
    lock.lock();
    try {
      return closed || !local.isEmpty() || !remote.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  private StoreException closedNow() {
    Throwable why = death;
    return new StoreException(
        StoreException.Reason.CLOSED,
        why == null ? "the store is closed" : "the store has stopped: " + why);
  }

  /// What ended the writer before it was closed; null while nothing has.
  public @Nullable Throwable death() {
    return death;
  }

  private void loop() {
    try {
      leave();
      for (Job job = next(); job != null; job = next()) {
        if (!isLate(job)) {
          switch (job) {
            case Alone alone -> alone.run(replica);
            case LocalTransaction<?, ?> first -> groupCommit.run(first, this::nextToShare);
          }
        }
        leave();
        tell();
      }
      if (death == null) {
        copyLog();
      }
    } catch (Throwable e) { // the root of the thread: a bug, or a database that is unfit
      die(e);
    } finally {
      Throwable cause = death;
      if (cause != null) {
        stopped.accept(cause);
      }
      refuseAll();
      replica.close();
    }
  }

  /// Others may borrow the replica from now on, also while versions are told of.
  private void leave() {
    lock.lock();
    try {
      isFree = true;
      usedNanos = isIdle ? usedNanos : System.nanoTime();
    } finally {
      lock.unlock();
    }
  }

  /// SQLite does this by itself when the last connection closes, and does not say what failed.
  private void copyLog() {
    try {
      replica.connection().checkpoint(Checkpoint.Mode.PASSIVE);
    } catch (SqliteException failure) {
      if (isFatal(failure)) {
        throw failure;
      }
    }
  }

  /// Ends the writer because of what somebody has found out about the database. From any thread.
  public void die(Throwable cause) {
    lock.lock();
    try {
      if (death == null) {
        closed = true;
        death = cause;
        changed.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Has the node's own work done in its turn with remote changes, and waits for it.
  ///
  /// @throws StoreException if there is no room, or the writer ends before
  public <T> T call(Function<ReplicaCore, T> work) {
    var result = new BlockingResult<T>();
    addRemote(
        new Alone() {
          @Override
          public void run(ReplicaCore owned) {
            try {
              result.complete(work.apply(owned));
            } catch (Throwable e) {
              result.fail(e);
              if (isFatal(e)) {
                throw e;
              }
            }
          }

          @Override
          public void refuse(StoreException why) {
            result.fail(why);
          }

          @Override
          public Deadline deadline() {
            return Deadline.NONE;
          }
        });
    return result.get(Deadline.NONE);
  }

  /// Runs `work` in the queue of client jobs and waits for its result. A statement that is running at
  /// the deadline is interrupted.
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
        new Alone() {
          @Override
          public void run(ReplicaCore ownedReplica) {
            result.complete(onWriter.apply(ownedReplica));
            Threads.await(resume);
          }

          @Override
          public void refuse(StoreException reason) {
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

  private static boolean isLate(Job job) {
    boolean late = job.deadline().hasPassed();
    if (late) {
      job.refuse(
          new StoreException(
              StoreException.Reason.DEADLINE,
              "the database was busy for as long as the request may take"));
    }
    return late;
  }

  /// The next job if it may join the group under way; null if it is another's turn.
  private @Nullable LocalTransaction<?, ?> nextToShare() {
    lock.lock();
    try {
      while (!closed
          && isLocalsTurn()
          && local.peekFirst() instanceof LocalTransaction<?, ?> transaction
          && transaction.shares()) {
        local.removeFirst();
        localInARow++;
        if (!isLate(transaction)) {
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
        if (rest()) {
          isFree = false;
          isIdle = true;
          return new Release();
        }
      }
      isFree = false;
      if (closed) {
        return null;
      }
      isIdle = false;
      isCrowded = local.size() + remote.size() > 1;
      if (!local.isEmpty() && isLocalsTurn()) {
        localInARow++;
        return local.pollFirst();
      }
      localInARow = 0;
      return remote.pollFirst();
    } finally {
      lock.unlock();
    }
  }

  /// Waits until something has changed, or the replica was not used for long.
  ///
  /// @return whether it is to give back its memory
  @SuppressWarnings("WaitNotInLoop") // that is where it is called
  private boolean rest() {
    if (isIdle) {
      changed.awaitUninterruptibly();
      return false;
    }
    long idle = isFree ? System.nanoTime() - usedNanos : 0;
    if (idle >= Connections.IDLE.toNanos()) {
      return true;
    }
    try {
      changed.awaitNanos(Connections.IDLE.toNanos() - idle);
    } catch (InterruptedException _) {
      // Means nothing here: only [#close] ends a writer.
    }
    return false;
  }

  private boolean isLocalsTurn() {
    return remote.isEmpty() || localInARow < LOCAL_JOBS_IN_A_ROW_MAX;
  }

  private void refuseAll() {
    lock.lock();
    try {
      closed = true;
      local.forEach(job -> job.refuse(closedNow()));
      remote.forEach(job -> job.refuse(closedNow()));
      local.clear();
      remote.clear();
    } finally {
      lock.unlock();
    }
  }

  /// Whether what was thrown means that nothing more can be written. A disk that is full or fails
  /// is waited for.
  static boolean isFatal(Throwable thrown) {
    return thrown instanceof InvariantViolation
        || thrown instanceof SqliteException failure && failure.isFatal() && !failure.isOfDisk();
  }

  /// Lets the job under way finish, refuses those that wait, and closes the replica.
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
