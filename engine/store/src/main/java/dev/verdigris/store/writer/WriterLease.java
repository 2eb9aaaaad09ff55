package dev.verdigris.store.writer;

import dev.verdigris.store.Deadline;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.StatementInfo;
import dev.verdigris.store.TransactionRolledBackException;
import dev.verdigris.store.concurrent.BlockingResult;
import dev.verdigris.store.replica.WriteSession;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One SQLite transaction in which an [dev.verdigris.store.InteractiveTransaction] runs its steps.
/// It hands each step from the client's thread to the writer thread.
final class WriterLease {
  /// How long the writer waits for the next step while other jobs are queued. A program on the same
  /// network responds within this time.
  static final long CONTENDED_IDLE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(2);

  /// The upper limit of that wait, which grows with the work that would have to be replayed.
  private static final long CONTENDED_IDLE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

  /// How long the writer waits for the next step if no other job is queued.
  private static final long IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  /// The same limit for a transaction that cannot be replayed.
  private static final long UNREPLAYABLE_IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /// A step that the client's thread waits for.
  static final class Task<T extends @Nullable Object> {
    private final Deadline deadline;
    private final Function<WriteSession, T> work;
    private final BlockingResult<T> result = new BlockingResult<>();

    Task(Deadline deadline, Function<WriteSession, T> work) {
      this.deadline = deadline;
      this.work = work;
    }

    /// Returns the step's result or throws its exception.
    T await() {
      return result.get(deadline);
    }

    private void run(WriteSession session) {
      if (!result.tryStart()) {
        return; // The caller has stopped waiting.
      }
      session.interruptAt(deadline);
      try {
        result.complete(runAttached(session));
      } catch (Throwable e) {
        result.fail(e);
        if (Writer.isFatal(e)) {
          throw e;
        }
      } finally {
        session.interruptAt(Deadline.NONE);
      }
    }

    private T runAttached(WriteSession session) {
      deadline.attach(session.connection(), StatementInfo.State.WRITING);
      try {
        return work.apply(session);
      } finally {
        deadline.detach();
      }
    }
  }

  /// Thrown to roll back the transaction. It is not reported to the client.
  private static final class LeaseReleasedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    LeaseReleasedException() {
      super("the writer lease was released", null, false, false);
    }
  }

  private enum State {
    OPEN,
    COMMITTING,
    ENDED
  }

  private final BooleanSupplier othersWaiting;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private @Nullable Task<?> next;
  private State state = State.OPEN;
  private volatile boolean isUnreplayable;
  private long workedNanos;

  /// @param othersWaiting whether the writer has other jobs queued
  WriterLease(BooleanSupplier othersWaiting) {
    this.othersWaiting = othersWaiting;
  }

  /// Runs the body of the transaction on the writer thread.
  ///
  /// @return true when the transaction is to be committed
  boolean run(LocalSession localSession) {
    var session = (WriteSession) localSession; // The only implementation that the writer passes.
    for (Task<?> task = take(); task != null; task = take()) {
      long startNanos = System.nanoTime();
      task.run(session);
      workedNanos += System.nanoTime() - startNanos;
    }
    return true;
  }

  /// Waits for the next task.
  ///
  /// @return null if the transaction is to be committed
  private @Nullable Task<?> take() {
    lock.lock();
    try {
      long startNanos = System.nanoTime();
      while (state == State.OPEN
          && next == null
          && mayKeepWaiting(System.nanoTime() - startNanos)) {
        try {
          changed.awaitNanos(POLL_NANOS);
        } catch (InterruptedException _) {
          // Ignored: only the store stops the writer.
        }
      }
      Task<?> task = next;
      next = null;
      if (task == null && state != State.COMMITTING) {
        state = State.ENDED;
        throw new LeaseReleasedException();
      }
      return task;
    } finally {
      lock.unlock();
    }
  }

  private boolean mayKeepWaiting(long idleNanos) {
    long contendedLimit =
        Math.clamp(workedNanos, CONTENDED_IDLE_NANOS_MIN, CONTENDED_IDLE_NANOS_MAX);
    long uncontendedLimit = isUnreplayable ? UNREPLAYABLE_IDLE_NANOS_MAX : IDLE_NANOS_MAX;
    return idleNanos < contendedLimit
        || idleNanos < uncontendedLimit && !othersWaiting.getAsBoolean();
  }

  /// Submits the next task.
  ///
  /// @return false if the transaction has been rolled back
  boolean submit(Task<?> task) {
    return updateIfOpen(() -> next = task);
  }

  /// Records that the steps so far cannot be replayed.
  void markUnreplayable() {
    isUnreplayable = true;
  }

  /// Requests the commit.
  ///
  /// @return false if the transaction has been rolled back
  boolean commit() {
    return updateIfOpen(() -> state = State.COMMITTING);
  }

  /// Requests a rollback, unless the commit has been requested.
  void release() {
    updateIfOpen(() -> state = State.ENDED);
  }

  private boolean updateIfOpen(Runnable update) {
    lock.lock();
    try {
      if (state != State.OPEN) {
        return false;
      }
      update.run();
      changed.signal();
      return true;
    } finally {
      lock.unlock();
    }
  }

  /// Called when the transaction has ended or could not start. Fails the pending task with the
  /// cause.
  void onTransactionEnd(LocalTransaction<?, RuntimeException> transaction) {
    lock.lock();
    try {
      state = State.ENDED;
      if (next != null) {
        next.result.fail(failureOf(transaction));
        next = null;
      }
    } finally {
      lock.unlock();
    }
  }

  private static Throwable failureOf(LocalTransaction<?, RuntimeException> transaction) {
    try {
      transaction.await();
      return new TransactionRolledBackException();
    } catch (RuntimeException | Error failure) {
      return failure;
    }
  }
}
