package dev.verdigris.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A client's transaction whose next step depends on what the last one has answered.
///
/// The steps run on the writer's thread within one transaction, and nobody else writes meanwhile.
/// So it is not held for a client who thinks: when it has had nothing to do for some milliseconds
/// and others wait, it is undone, and begun anew at the client's next step, by running the former
/// ones once more. If one of them now answers something else, others have changed what the client
/// relies on: the transaction fails with [TransactionChanged], and the client has to begin again.
///
/// A step that fails has changed nothing, and the transaction goes on. For one thread at a time.
public final class InteractiveTransaction implements AutoCloseable {
  /// Memory for steps that may have to be run once more. A transaction that needs more is kept
  /// longer when others wait, and fails after that.
  public static final int STEPS_BYTES_MAX = 8 << 20;

  private static final int BYTES_PER_KEY = 24;

  /// What a client wants done next.
  public interface Step<T extends @Nullable Object> {
    /// Must have no effect but through the session, as it may be run again.
    T run(LocalSession session);

    /// A number that is the same if the client is told the same.
    long digest(T answer);

    /// What the step takes in memory, its parameters included.
    long bytes();
  }

  /// What was done.
  private sealed interface Entry {}

  private record Done<T extends @Nullable Object>(Step<T> step, long digest, List<Long> keys)
      implements Entry {
    /// @throws TransactionChanged if it has another outcome
    void again(LocalSession session) {
      session.noteKeys(keys);
      long now;
      try {
        now = step.digest(step.run(session));
      } catch (RuntimeException failed) {
        if (Writer.isFatal(failed)) {
          throw failed;
        }
        throw changed();
      } finally {
        session.takeNotedKeys();
      }
      if (now != digest) {
        throw changed();
      }
    }

    private static TransactionChanged changed() {
      return new TransactionChanged(
          "could not serialize access: others have changed what"
              + " this transaction has read or written; begin it again");
    }
  }

  private record Savepoint(String name) implements Entry {}

  private final Consumer<LocalTransaction<Boolean, RuntimeException>> writer;
  private final BooleanSupplier othersWait;

  /// The writer's view while [#together] runs; its thread's.
  private @Nullable LocalSession inside;

  private final List<Entry> entries = new ArrayList<>();
  private long bytes;
  private @Nullable WriterLease turn;
  private @Nullable LocalTransaction<Boolean, RuntimeException> transaction;

  /// @param writer takes transactions to be run
  /// @param othersWait whether the writer has more to do; from its thread
  InteractiveTransaction(
      Consumer<LocalTransaction<Boolean, RuntimeException>> writer, BooleanSupplier othersWait) {
    this.writer = writer;
    this.othersWait = othersWait;
  }

  /// Does the next step, and returns or throws what it does.
  ///
  /// @param deadline when to interrupt it, or to wait no longer for its turn
  /// @throws TransactionChanged if the transaction cannot go on; to be closed then
  /// @throws StoreException if it did not get its turn; it may be tried again
  public <T extends @Nullable Object> T run(Deadline deadline, Step<T> step) {
    var keys = new ArrayList<Long>(0);
    T answer =
        ask(
            deadline,
            session -> {
              session.noteKeys(List.of());
              try {
                return step.run(session);
              } finally {
                keys.addAll(session.takeNotedKeys());
              }
            });
    bytes += step.bytes() + (long) BYTES_PER_KEY * keys.size();
    if (isRepeatable()) {
      entries.add(new Done<>(step, step.digest(answer), keys));
    } else if (turn != null) {
      turn.isOnce();
      entries.removeIf(Done.class::isInstance);
    }
    return answer;
  }

  /// Has `work` done on the writer's thread, where its steps need no way there and back. It may
  /// [#run] steps, and must neither wait for anything nor end the dialogue but by [#pause] and
  /// [#close].
  public void together(Deadline deadline, Runnable work) {
    tell(
        deadline,
        session -> {
          inside = session;
          try {
            work.run();
          } finally {
            inside = null;
          }
        });
  }

  private boolean isRepeatable() {
    return bytes <= STEPS_BYTES_MAX;
  }

  /// Begins a part that can be undone by itself. The latest of a name counts.
  public void savepoint(Deadline deadline, String name) {
    tell(deadline, session -> session.savepoint(name));
    entries.add(new Savepoint(name));
  }

  /// Undoes what was done since a savepoint, which stays.
  ///
  /// @return false if there is none of this name
  public boolean rollbackTo(Deadline deadline, String savepoint) {
    int at = find(savepoint);
    if (at >= 0) {
      tell(deadline, session -> session.rollbackTo(savepoint));
      entries.subList(at + 1, entries.size()).clear();
    }
    return at >= 0;
  }

  /// Forgets a savepoint, and those after it; what was done since stays.
  ///
  /// @return false if there is none of this name
  public boolean release(Deadline deadline, String savepoint) {
    int at = find(savepoint);
    if (at >= 0) {
      tell(deadline, session -> session.release(savepoint));
      entries.subList(at, entries.size()).removeIf(Savepoint.class::isInstance);
    }
    return at >= 0;
  }

  private int find(String savepoint) {
    return entries.lastIndexOf(new Savepoint(savepoint));
  }

  /// Lets others write until the next step. For who knows that the client will do nothing soon.
  public void pause() {
    if (turn != null && isRepeatable()) {
      turn.leave();
      turn = null;
    }
  }

  /// Makes all that was done durable, or nothing of it. The dialogue is over either way.
  ///
  /// @return the version, null if no replicated row was touched
  /// @throws TransactionChanged as [#run]
  public @Nullable Commit commit(Deadline deadline) {
    try {
      WriterLease current = turn(deadline);
      while (!current.commit()) {
        turn = null; // it was undone meanwhile
        current = turn(deadline);
      }
      turn = null;
      return Objects.requireNonNull(transaction).await().commit();
    } finally {
      close();
    }
  }

  private void tell(Deadline deadline, Consumer<LocalSession> work) {
    this.<@Nullable Object>ask(
        deadline,
        session -> {
          work.accept(session);
          return null;
        });
  }

  private <T extends @Nullable Object> T ask(Deadline deadline, Function<LocalSession, T> work) {
    if (inside != null) {
      return work.apply(inside);
    }
    var task = new WriterLease.Task<>(deadline, work);
    while (!turn(deadline).give(task)) {
      turn = null; // it was undone meanwhile
    }
    return task.await();
  }

  /// The turn under way, or a new one in which all is done again.
  private WriterLease turn(Deadline deadline) {
    if (turn != null) {
      return turn;
    }
    if (!isRepeatable()) {
      throw new TransactionChanged(
          "could not serialize access: the transaction was idle"
              + " while others waited, and is too large to be done again; begin it again");
    }
    var begun = new WriterLease(othersWait);
    var running =
        new LocalTransaction<Boolean, RuntimeException>(
            Deadline.NONE, begun::run, false, true, begun::ended);
    writer.accept(running);
    turn = begun;
    transaction = running;
    if (!entries.isEmpty()) {
      repeat(begun, deadline);
    }
    return begun;
  }

  private void repeat(WriterLease begun, Deadline deadline) {
    var task =
        new WriterLease.Task<@Nullable Object>(
            deadline,
            session -> {
              for (Entry entry : entries) {
                switch (entry) {
                  case Done<?> done -> done.again(session);
                  case Savepoint(String name) -> session.savepoint(name);
                }
              }
              return null;
            });
    boolean done = false;
    try {
      begun.give(task);
      task.await();
      done = true;
    } finally {
      if (!done) {
        begun.leave();
        turn = null;
      }
    }
  }

  /// Undoes what is not committed.
  @Override
  public void close() {
    if (turn != null) {
      turn.leave();
      turn = null;
    }
    entries.clear();
  }
}
