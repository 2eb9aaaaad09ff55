package dev.verdigris.store.writer;

import dev.verdigris.store.Deadline;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.TransactionLost;
import dev.verdigris.store.concurrent.BlockingResult;
import dev.verdigris.store.replica.WriteSession;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One transaction of SQLite in which a [InteractiveTransaction] has its steps run: the meeting of its client's
/// thread and the writer's.
final class WriterLease {
  /// How long the writer waits for the next step while others wait for the writer. A program on
  /// the same network answers within that.
  static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  /// The same where much would have to be done again.
  private static final long PATIENCE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

  /// How long it waits if nobody else does.
  private static final long HOLD_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  /// The same for what can only be done once.
  private static final long HOLD_ONCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

  private static final long BETWEEN_LOOKS_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /// What is to be done next, and waited for.
  static final class Task<T extends @Nullable Object> {
    private final Deadline deadline;
    private final Function<WriteSession, T> work;
    private final BlockingResult<T> answer = new BlockingResult<>();

    Task(Deadline deadline, Function<WriteSession, T> work) {
      this.deadline = deadline;
      this.work = work;
    }

    /// Returns or throws what the work does.
    T await() {
      return answer.get(deadline);
    }

    private void run(WriteSession session) {
      if (!answer.begin()) {
        return; // nobody waits for it any more
      }
      session.stopAt(deadline);
      try {
        answer.complete(work.apply(session));
      } catch (Throwable e) {
        answer.fail(e);
        if (Writer.isFatal(e)) {
          throw e;
        }
      } finally {
        session.stopAt(Deadline.NONE);
      }
    }
  }

  /// Has the transaction undone. Nobody is told.
  private static final class Undone extends RuntimeException {
    private static final long serialVersionUID = 1;

    Undone() {
      super("a dialogue was left", null, false, false);
    }
  }

  private enum State {
    OPEN,
    TO_COMMIT,
    OVER
  }

  private final BooleanSupplier othersWait;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private @Nullable Task<?> next;
  private State state = State.OPEN;
  private volatile boolean isOnce;
  private long workedNanos;

  /// @param othersWait whether the writer has more to do
  WriterLease(BooleanSupplier othersWait) {
    this.othersWait = othersWait;
  }

  /// The transaction, on the writer's thread.
  ///
  /// @return true, if all is to be committed
  boolean run(LocalSession localSession) {
    var session = (WriteSession) localSession; // The only implementation that the writer passes.
    for (Task<?> task = take(); task != null; task = take()) {
      long began = System.nanoTime();
      task.run(session);
      workedNanos += System.nanoTime() - began;
    }
    return true;
  }

  /// Waits for the next task.
  ///
  /// @return null if all is to be committed
  private @Nullable Task<?> take() {
    lock.lock();
    try {
      long began = System.nanoTime();
      while (state == State.OPEN && next == null && isPatient(System.nanoTime() - began)) {
        try {
          changed.awaitNanos(BETWEEN_LOOKS_NANOS);
        } catch (InterruptedException _) {
          // Means nothing here: only its owner ends the writer.
        }
      }
      Task<?> task = next;
      next = null;
      if (task == null && state != State.TO_COMMIT) {
        state = State.OVER;
        throw new Undone();
      }
      return task;
    } finally {
      lock.unlock();
    }
  }

  private boolean isPatient(long idleNanos) {
    long patience = Math.clamp(workedNanos, PATIENCE_NANOS, PATIENCE_NANOS_MAX);
    long hold = isOnce ? HOLD_ONCE_NANOS_MAX : HOLD_NANOS_MAX;
    return idleNanos < patience || idleNanos < hold && !othersWait.getAsBoolean();
  }

  /// Has a task done next.
  ///
  /// @return false if the transaction is undone
  boolean give(Task<?> task) {
    return change(() -> next = task);
  }

  /// What was done cannot be done again.
  void isOnce() {
    isOnce = true;
  }

  /// Has all committed that was done.
  ///
  /// @return false if it is undone
  boolean commit() {
    return change(() -> state = State.TO_COMMIT);
  }

  /// Has all undone that was done, if it is not committed.
  void leave() {
    change(() -> state = State.OVER);
  }

  private boolean change(Runnable change) {
    lock.lock();
    try {
      if (state != State.OPEN) {
        return false;
      }
      change.run();
      changed.signal();
      return true;
    } finally {
      lock.unlock();
    }
  }

  /// The transaction has ended, or was never begun; whoever waits for a task hears why.
  void ended(LocalTransaction<?, RuntimeException> transaction) {
    lock.lock();
    try {
      state = State.OVER;
      if (next != null) {
        next.answer.fail(reason(transaction));
        next = null;
      }
    } finally {
      lock.unlock();
    }
  }

  private static Throwable reason(LocalTransaction<?, RuntimeException> transaction) {
    try {
      transaction.await();
      return new TransactionLost();
    } catch (RuntimeException | Error failure) {
      return failure;
    }
  }
}
