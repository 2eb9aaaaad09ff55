package dev.verdigris.postgres.transaction;

import dev.verdigris.postgres.backend.Interruption;
import dev.verdigris.postgres.sql.command.Locking;
import dev.verdigris.postgres.sql.command.PostgresCommand.Run;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Runs a session's statements on the writer thread, and waits for the row locks that they need.
public final class LockingWrites {
  /// @param locks the number of locks that were held when the savepoint was created
  private record Savepoint(String name, int locks) {}

  private final RowLocks.Holder holder;
  private final Transaction transaction;
  private final Supplier<Duration> lockTimeout;
  private final Interruption interruption;
  private final List<Savepoint> savepoints = new ArrayList<>();

  public LockingWrites(
      RowLocks locks,
      Transaction transaction,
      Supplier<Duration> lockTimeout,
      Interruption interruption) {
    this.holder = locks.newHolder();
    this.transaction = transaction;
    this.lockTimeout = lockTimeout;
    this.interruption = interruption;
  }

  /// Returns whether a statement may have to wait for another session.
  public boolean mayWait(Run run) {
    return switch (run.locking()) {
      case Locking.None _ -> false;
      case Locking.Acquires _ -> true;
      case Locking.Awaits awaits -> holder.isContended(awaits.table());
    };
  }

  /// See [Transaction#write].
  public WriterStep.Result write(WriterStep step, boolean isOnlyStatement) {
    while (mayWait(step.run())) {
      LockingStep locking =
          step.run().locking() instanceof Locking.Awaits awaits
              ? new LockingStep(step, List.of(awaits.rows().get()), false, holder)
              : new LockingStep(
                  step, ((Locking.Acquires) step.run().locking()).queries(), true, holder);
      try {
        return transaction.write(locking, isOnlyStatement);
      } catch (LockingStep.BlockedException blocked) {
        holder.await(blocked.lock(), lockTimeout.get(), interruption);
      }
    }
    return transaction.write(step, isOnlyStatement);
  }

  public void savepoint(String name) {
    savepoints.add(new Savepoint(name, holder.count()));
  }

  /// Releases the locks that were acquired after a savepoint.
  public void rollbackTo(String name) {
    int index = find(name);
    if (index >= 0) {
      holder.releaseAfter(savepoints.get(index).locks());
      savepoints.subList(index + 1, savepoints.size()).clear();
    }
  }

  public void release(String name) {
    int index = find(name);
    if (index >= 0) {
      savepoints.subList(index, savepoints.size()).clear();
    }
  }

  private int find(String name) {
    return savepoints.stream().map(Savepoint::name).toList().lastIndexOf(name);
  }

  /// Releases the locks that a failed transaction cannot keep even if it rolls back to a savepoint.
  public void fail() {
    holder.releaseAfter(savepoints.isEmpty() ? 0 : savepoints.getLast().locks());
  }

  public void endTransaction() {
    savepoints.clear();
    holder.releaseAfter(0);
  }
}
