package dev.verdigris.store.writer;

import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.store.Commit;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.LocalResult;
import dev.verdigris.store.LocalWork;
import dev.verdigris.store.StatementInfo;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.concurrent.BlockingResult;
import dev.verdigris.store.concurrent.WrappedCheckedException;
import dev.verdigris.store.replica.LocalWrites;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A client transaction that is queued or running.
///
/// Its caller waits in [#await]. It completes exactly once, through [#complete] or [#fail], and may
/// be run several times before that.
public final class LocalTransaction<T extends @Nullable Object, X extends Exception>
    implements Writer.Job {
  private final Deadline deadline;
  private final LocalWork<T, X> work;
  private final boolean groupable;
  private final boolean defersNotification;
  private final Consumer<LocalTransaction<T, X>> onCompletion;
  private final BlockingResult<LocalResult<T>> completion = new BlockingResult<>();
  private @Nullable LocalResult<T> result;
  private boolean started;
  private boolean completed;

  /// @param groupable whether it may share a SQLite transaction with others, and so may be run
  ///     again
  public LocalTransaction(Deadline deadline, LocalWork<T, X> work, boolean groupable) {
    this(deadline, work, groupable, false, _ -> {});
  }

  /// @param defersNotification whether it may complete before the listener is notified of its
  ///     version
  /// @param onCompletion called once [#await] no longer blocks; must be fast
  public LocalTransaction(
      Deadline deadline,
      LocalWork<T, X> work,
      boolean groupable,
      boolean defersNotification,
      Consumer<LocalTransaction<T, X>> onCompletion) {
    this.deadline = deadline;
    this.work = work;
    this.groupable = groupable;
    this.defersNotification = defersNotification;
    this.onCompletion = onCompletion;
  }

  boolean groupable() {
    return groupable;
  }

  boolean defersNotification() {
    return defersNotification;
  }

  /// Call this before running the transaction. Returns false if its caller has stopped waiting.
  boolean tryStart() {
    started = started || completion.tryStart();
    return started;
  }

  /// Runs the transaction as the next member of a group. If the client's work throws, the member is
  /// rolled back and the exception propagates, in a [WrappedCheckedException] if it is checked.
  ///
  /// @param shouldYield whether to interrupt it in favour of other members; null for never
  void runIn(
      LocalWrites.Group group, Connection connection, @Nullable BooleanSupplier shouldYield) {
    boolean stoppable = shouldYield != null || deadline.canPass();
    if (stoppable) {
      connection.stopWhen(
          shouldYield == null
              ? deadline::hasPassed
              : () -> deadline.hasPassed() || shouldYield.getAsBoolean());
    }
    deadline.attach(connection, StatementInfo.State.WRITING);
    try {
      result = WrappedCheckedException.run(() -> group.run(work, deadline));
    } finally {
      deadline.detach();
      if (stoppable) {
        connection.stopWhen(null);
      }
    }
  }

  /// Returns the version that it wrote, or null if it wrote none.
  @Nullable Commit commit() {
    return requireResult().commit();
  }

  /// Completes the transaction after its group has committed. Does nothing if it has already
  /// completed.
  void complete() {
    if (!completed) {
      completed = true;
      completion.complete(requireResult());
      onCompletion.accept(this);
    }
  }

  private LocalResult<T> requireResult() {
    if (result == null) {
      throw new InvariantViolationError("a transaction was committed without having run");
    }
    return result;
  }

  /// Fails the transaction. Does nothing if it has already completed.
  void fail(Throwable cause) {
    if (!completed) {
      completed = true;
      completion.fail(cause);
      onCompletion.accept(this);
    }
  }

  /// See [BlockingResult#get].
  public LocalResult<T> await() throws X {
    return completion.get(deadline);
  }

  @Override
  public void reject(StoreException cause) {
    fail(cause);
  }

  @Override
  public Deadline deadline() {
    return deadline;
  }
}
