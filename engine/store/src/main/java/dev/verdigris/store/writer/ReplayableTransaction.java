package dev.verdigris.store.writer;

import dev.verdigris.store.Commit;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.InteractiveTransaction;
import dev.verdigris.store.TransactionChanged;
import dev.verdigris.store.replica.WriteSession;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// An [InteractiveTransaction] that records its steps, so that it can release the writer and replay
/// them under a new [WriterLease].
public final class ReplayableTransaction implements InteractiveTransaction {

  private static final int BYTES_PER_KEY = 24;

  /// What was done.
  private sealed interface Entry {}

  private record Done<T extends @Nullable Object>(Step<T> step, long digest, List<Long> keys)
      implements Entry {
    /// @throws TransactionChanged if it has another outcome
    void again(WriteSession session) {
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
  private @Nullable WriteSession inside;

  private final List<Entry> entries = new ArrayList<>();
  private long bytes;
  private @Nullable WriterLease turn;
  private @Nullable LocalTransaction<Boolean, RuntimeException> transaction;

  /// @param writer takes transactions to be run
  /// @param othersWait whether the writer has more to do; from its thread
  public ReplayableTransaction(
      Consumer<LocalTransaction<Boolean, RuntimeException>> writer, BooleanSupplier othersWait) {
    this.writer = writer;
    this.othersWait = othersWait;
  }

  @Override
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

  @Override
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

  @Override
  public void savepoint(Deadline deadline, String name) {
    tell(deadline, session -> session.savepoint(name));
    entries.add(new Savepoint(name));
  }

  @Override
  public boolean rollbackTo(Deadline deadline, String savepoint) {
    int at = find(savepoint);
    if (at >= 0) {
      tell(deadline, session -> session.rollbackTo(savepoint));
      entries.subList(at + 1, entries.size()).clear();
    }
    return at >= 0;
  }

  @Override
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

  @Override
  public void pause() {
    if (turn != null && isRepeatable()) {
      turn.leave();
      turn = null;
    }
  }

  @Override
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

  private void tell(Deadline deadline, Consumer<WriteSession> work) {
    this.<@Nullable Object>ask(
        deadline,
        session -> {
          work.accept(session);
          return null;
        });
  }

  private <T extends @Nullable Object> T ask(Deadline deadline, Function<WriteSession, T> work) {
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

  @Override
  public void close() {
    if (turn != null) {
      turn.leave();
      turn = null;
    }
    entries.clear();
  }
}
