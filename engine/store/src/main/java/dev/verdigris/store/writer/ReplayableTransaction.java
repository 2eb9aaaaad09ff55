package dev.verdigris.store.writer;

import dev.verdigris.store.Commit;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.InteractiveTransaction;
import dev.verdigris.store.SerializationFailureException;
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

  /// A recorded step or savepoint.
  private sealed interface Entry {}

  private record CompletedStep<T extends @Nullable Object>(
      Step<T> step, long digest, List<Long> keys) implements Entry {
    /// @throws SerializationFailureException if the step has a different result
    void replay(WriteSession session) {
      session.recordGeneratedKeys(keys);
      long newDigest;
      try {
        newDigest = step.digest(step.run(session));
      } catch (RuntimeException failure) {
        if (Writer.isFatal(failure)) {
          throw failure;
        }
        throw serializationFailure();
      } finally {
        session.takeGeneratedKeys();
      }
      if (newDigest != digest) {
        throw serializationFailure();
      }
    }

    private static SerializationFailureException serializationFailure() {
      return new SerializationFailureException(
          "could not serialize access: a concurrent write changed data that this transaction read"
              + " or wrote; retry the transaction");
    }
  }

  private record Savepoint(String name) implements Entry {}

  private final Consumer<LocalTransaction<Boolean, RuntimeException>> writer;
  private final BooleanSupplier othersWaiting;

  /// The session while [#runOnWriter] is running. Confined to the writer thread.
  private @Nullable WriteSession writerSession;

  private final List<Entry> entries = new ArrayList<>();
  private long bytes;
  private @Nullable WriterLease lease;
  private @Nullable LocalTransaction<Boolean, RuntimeException> transaction;

  /// @param writer queues a transaction for the writer
  /// @param othersWaiting whether the writer has other jobs queued; called on the writer thread
  public ReplayableTransaction(
      Consumer<LocalTransaction<Boolean, RuntimeException>> writer, BooleanSupplier othersWaiting) {
    this.writer = writer;
    this.othersWaiting = othersWaiting;
  }

  @Override
  public <T extends @Nullable Object> T run(Deadline deadline, Step<T> step) {
    var keys = new ArrayList<Long>(0);
    T result =
        callInSession(
            deadline,
            session -> {
              session.recordGeneratedKeys(List.of());
              try {
                return step.run(session);
              } finally {
                keys.addAll(session.takeGeneratedKeys());
              }
            });
    bytes += step.bytes() + (long) BYTES_PER_KEY * keys.size();
    if (isReplayable()) {
      entries.add(new CompletedStep<>(step, step.digest(result), keys));
    } else if (lease != null) {
      lease.markUnreplayable();
      entries.removeIf(CompletedStep.class::isInstance);
    }
    return result;
  }

  @Override
  public void runOnWriter(Deadline deadline, Runnable work) {
    runInSession(
        deadline,
        session -> {
          writerSession = session;
          try {
            work.run();
          } finally {
            writerSession = null;
          }
        });
  }

  @Override
  public long retainedBytes() {
    return isReplayable() ? bytes : 0;
  }

  private boolean isReplayable() {
    return bytes <= STEPS_BYTES_MAX;
  }

  @Override
  public void savepoint(Deadline deadline, String name) {
    runInSession(deadline, session -> session.savepoint(name));
    entries.add(new Savepoint(name));
  }

  @Override
  public boolean rollbackTo(Deadline deadline, String savepoint) {
    int index = find(savepoint);
    if (index >= 0) {
      runInSession(deadline, session -> session.rollbackTo(savepoint));
      entries.subList(index + 1, entries.size()).clear();
    }
    return index >= 0;
  }

  @Override
  public boolean release(Deadline deadline, String savepoint) {
    int index = find(savepoint);
    if (index >= 0) {
      runInSession(deadline, session -> session.release(savepoint));
      entries.subList(index, entries.size()).removeIf(Savepoint.class::isInstance);
    }
    return index >= 0;
  }

  private int find(String savepoint) {
    return entries.lastIndexOf(new Savepoint(savepoint));
  }

  @Override
  public void pause() {
    if (lease != null && isReplayable()) {
      lease.release();
      lease = null;
    }
  }

  @Override
  public @Nullable Commit commit(Deadline deadline) {
    try {
      WriterLease current = acquireLease(deadline);
      while (!current.commit()) {
        lease = null; // The lease expired in the meantime.
        current = acquireLease(deadline);
      }
      lease = null;
      return Objects.requireNonNull(transaction).await().commit();
    } finally {
      close();
    }
  }

  private void runInSession(Deadline deadline, Consumer<WriteSession> work) {
    this.<@Nullable Object>callInSession(
        deadline,
        session -> {
          work.accept(session);
          return null;
        });
  }

  private <T extends @Nullable Object> T callInSession(
      Deadline deadline, Function<WriteSession, T> work) {
    if (writerSession != null) {
      return work.apply(writerSession);
    }
    var task = new WriterLease.Task<>(deadline, work);
    while (!acquireLease(deadline).submit(task)) {
      lease = null; // The lease expired in the meantime.
    }
    return task.await();
  }

  /// Returns the current lease, or acquires a new one and replays the recorded steps.
  private WriterLease acquireLease(Deadline deadline) {
    if (lease != null) {
      return lease;
    }
    if (!isReplayable()) {
      throw new SerializationFailureException(
          "could not serialize access: the transaction was idle while other writes were waiting and"
              + " is too large to replay; retry the transaction");
    }
    var newLease = new WriterLease(othersWaiting);
    var running =
        new LocalTransaction<Boolean, RuntimeException>(
            Deadline.NONE, newLease::run, false, true, newLease::onTransactionEnd);
    writer.accept(running);
    lease = newLease;
    transaction = running;
    if (!entries.isEmpty()) {
      replayAll(newLease, deadline);
    }
    return newLease;
  }

  private void replayAll(WriterLease newLease, Deadline deadline) {
    var task =
        new WriterLease.Task<@Nullable Object>(
            deadline,
            session -> {
              for (Entry entry : entries) {
                switch (entry) {
                  case CompletedStep<?> done -> done.replay(session);
                  case Savepoint(String name) -> session.savepoint(name);
                }
              }
              return null;
            });
    boolean done = false;
    try {
      newLease.submit(task);
      task.await();
      done = true;
    } finally {
      if (!done) {
        newLease.release();
        lease = null;
      }
    }
  }

  @Override
  public void close() {
    if (lease != null) {
      lease.release();
      lease = null;
    }
    entries.clear();
  }
}
