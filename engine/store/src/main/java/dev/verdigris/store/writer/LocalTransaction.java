package dev.verdigris.store.writer;

import dev.verdigris.model.InvariantViolation;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.store.Commit;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.LocalResult;
import dev.verdigris.store.LocalWork;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.concurrent.BlockingResult;
import dev.verdigris.store.concurrent.Checked;
import dev.verdigris.store.replica.LocalWrites;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A client's transaction on its way through the writer.
///
/// Whoever wrote it waits in [#await]. It is answered once, by [#done] or [#fail], and may be run
/// again until then.
public final class LocalTransaction<T extends @Nullable Object, X extends Exception>
    implements Writer.Job {
  private final Deadline deadline;
  private final LocalWork<T, X> work;
  private final boolean shares;
  private final boolean isAnsweredFirst;
  private final Consumer<LocalTransaction<T, X>> whenAnswered;
  private final BlockingResult<LocalResult<T>> answer = new BlockingResult<>();
  private @Nullable LocalResult<T> result;
  private boolean begun;
  private boolean answered;

  /// @param shares whether it may share a transaction of SQLite with others, and so be run again
  public LocalTransaction(Deadline deadline, LocalWork<T, X> work, boolean shares) {
    this(deadline, work, shares, false, _ -> {});
  }

  /// @param isAnsweredFirst whether others may hear of its version later than whoever wrote it
  /// @param whenAnswered called when [#await] has nothing to wait for any more. Must be quick
  public LocalTransaction(
      Deadline deadline,
      LocalWork<T, X> work,
      boolean shares,
      boolean isAnsweredFirst,
      Consumer<LocalTransaction<T, X>> whenAnswered) {
    this.deadline = deadline;
    this.work = work;
    this.shares = shares;
    this.isAnsweredFirst = isAnsweredFirst;
    this.whenAnswered = whenAnswered;
  }

  boolean shares() {
    return shares;
  }

  boolean isAnsweredFirst() {
    return isAnsweredFirst;
  }

  /// To be asked before it is run: false if nobody waits for it any more.
  boolean begin() {
    begun = begun || answer.begin();
    return begun;
  }

  /// Runs it as the next member of a group.
  ///
  /// @param stop whether it has to make room for others, null if never
  /// What the client's work throws comes out, as [Checked] if it must; nothing of it stands then.
  void runIn(LocalWrites.Group group, Connection connection, @Nullable BooleanSupplier stop) {
    boolean stoppable = stop != null || deadline.canPass();
    if (stoppable) {
      connection.stopWhen(
          stop == null ? deadline::hasPassed : () -> deadline.hasPassed() || stop.getAsBoolean());
    }
    try {
      result = Checked.run(() -> group.run(work));
    } finally {
      if (stoppable) {
        connection.stopWhen(null);
      }
    }
  }

  /// The version it has used; null if none.
  @Nullable Commit commit() {
    return stored().commit();
  }

  /// Its group is durable. Answers it, unless it is answered already.
  void done() {
    if (!answered) {
      answered = true;
      answer.complete(stored());
      whenAnswered.accept(this);
    }
  }

  private LocalResult<T> stored() {
    if (result == null) {
      throw new InvariantViolation("only what has run is committed");
    }
    return result;
  }

  /// It has failed, unless it is answered already.
  void fail(Throwable why) {
    if (!answered) {
      answered = true;
      answer.fail(why);
      whenAnswered.accept(this);
    }
  }

  /// See [BlockingResult#get].
  public LocalResult<T> await() throws X {
    return answer.get(deadline);
  }

  @Override
  public void refuse(StoreException why) {
    fail(why);
  }

  @Override
  public Deadline deadline() {
    return deadline;
  }
}
