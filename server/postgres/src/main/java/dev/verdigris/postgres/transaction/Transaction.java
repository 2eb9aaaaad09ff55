package dev.verdigris.postgres.transaction;

import dev.verdigris.access.Identity;
import dev.verdigris.component.Auditor;
import dev.verdigris.component.SqlAccess;
import dev.verdigris.postgres.backend.Interruption;
import dev.verdigris.postgres.error.PgException;
import dev.verdigris.postgres.error.SqlStates;
import dev.verdigris.store.ClientSql;
import dev.verdigris.store.Commit;
import dev.verdigris.store.InteractiveTransaction;
import dev.verdigris.store.LocalResult;
import dev.verdigris.store.LocalSession;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A session's transaction state: none, implicit (one message or pipeline), or explicit (started
/// with `BEGIN`).
///
/// Until its first write, a transaction holds no locks and each statement sees the latest committed
/// data. After that, all its statements run on the writer thread, where they see its uncommitted
/// writes.
public final class Transaction {
  private static final int SAVEPOINT_NAME_CHARS_MAX = 255;

  private enum State {
    /// No transaction is active.
    NONE('I'),
    /// The transaction ends with the message or pipeline that started it.
    IMPLICIT('I'),
    OPEN('T'),
    /// A statement has failed. Only `COMMIT`, `ROLLBACK` and `ROLLBACK TO` are accepted.
    FAILED('E');

    private final char status;

    State(char status) {
      this.status = status;
    }
  }

  private final ClientSql store;
  private final Supplier<Identity> user;
  private final Auditor auditor;
  private final Interruption interruption;
  private final SessionListener listener;
  private Consumer<@Nullable Commit> afterCommit = _ -> {};
  private BooleanSupplier needsReplicas = () -> false;
  private State state = State.NONE;
  private @Nullable InteractiveTransaction writeTransaction;
  private int schemaChanges;

  /// Whether the session has turned foreign keys off, outside a transaction.
  private boolean ignoresForeignKeys;

  /// The savepoints created before the first write.
  private final List<String> earlySavepoints = new ArrayList<>();

  public Transaction(
      ClientSql store,
      Interruption interruption,
      SessionListener listener,
      Supplier<Identity> user,
      Auditor auditor) {
    this.auditor = auditor;
    this.user = user;
    this.store = store;
    this.interruption = interruption;
    this.listener = listener;
  }

  /// Sets what runs after each commit on the writer. It may block, and fail the statement.
  ///
  /// @param action receives null if no replicated row was changed
  /// @param waitsForReplicas whether it would wait, which rules out writes to local tables
  public void afterCommit(Consumer<@Nullable Commit> action, BooleanSupplier waitsForReplicas) {
    needsReplicas = waitsForReplicas;
    afterCommit = action;
  }

  /// Returns the status indicator of the ReadyForQuery message.
  public char status() {
    return state.status;
  }

  /// Returns whether the client has started an explicit transaction.
  public boolean isOpen() {
    return state == State.OPEN || state == State.FAILED;
  }

  public boolean hasFailed() {
    return state == State.FAILED;
  }

  /// Returns whether the transaction has written, so that its statements must run on the writer
  /// thread.
  public boolean hasWritten() {
    return writeTransaction != null;
  }

  /// Returns the size of the statements that are kept for a replay.
  public long retainedBytes() {
    return writeTransaction == null ? 0 : writeTransaction.retainedBytes();
  }

  /// Returns a number that changes with every uncommitted schema change, or 0 if there is none.
  int schemaChanges() {
    return writeTransaction == null ? 0 : schemaChanges;
  }

  /// Records that a statement passed to [#write] has changed the schema.
  public void recordSchemaChange() {
    schemaChanges++;
  }

  /// Runs a statement on the writer thread.
  ///
  /// @param isOnlyStatement whether it is the only statement of its transaction
  public <T extends @Nullable Object> T write(
      InteractiveTransaction.Step<T> unrestricted, boolean isOnlyStatement) {
    if (ignoresForeignKeys) {
      requireAllTables();
    }
    var step =
        new RestrictedStep<T>(
            unrestricted, user.get(), auditor, needsReplicas.getAsBoolean(), ignoresForeignKeys);
    if (isOnlyStatement && state == State.NONE) {
      return writeAutocommit(step);
    }
    if (state == State.NONE) {
      state = State.IMPLICIT;
    }
    if (writeTransaction == null) {
      schemaChanges = 0;
      writeTransaction = store.beginInteractive();
      for (String savepoint : earlySavepoints) {
        writeTransaction.savepoint(interruption.deadline(), savepoint);
      }
    }
    return writeTransaction.run(interruption.deadline(), step);
  }

  /// Returns the session's setting, which an open transaction may have overridden.
  public boolean enforcesForeignKeys() {
    return !ignoresForeignKeys;
  }

  /// Runs `PRAGMA foreign_keys`. Inside an explicit transaction, it applies only to that one.
  public void setForeignKeys(boolean isEnforced) {
    if (!isEnforced) {
      requireAllTables();
    } else if (isOpen() && ignoresForeignKeys) {
      throw new PgException(
          "25001", "foreign keys cannot be turned on inside a transaction; do it after COMMIT");
    }
    if (!isOpen()) {
      ignoresForeignKeys = !isEnforced;
    }
    if (isEnforced ? hasWritten() && !user.get().isLimitedToTables() : isOpen()) {
      write(new ForeignKeysStep(isEnforced), false);
    }
  }

  /// Makes later transactions enforce foreign keys.
  public void resetForeignKeys() {
    ignoresForeignKeys = false;
  }

  private void requireAllTables() {
    if (user.get().isLimitedToTables()) {
      throw new PgException(
          SqlStates.NO_PERMISSION,
          "permission denied: a user who is limited to some tables cannot turn foreign keys off");
    }
  }

  /// Runs `work` on the writer thread if the transaction has written; otherwise does nothing.
  public void runOnWriter(Runnable work) {
    if (writeTransaction != null) {
      writeTransaction.runOnWriter(interruption.deadline(), work);
    }
  }

  private <T extends @Nullable Object> T writeAutocommit(InteractiveTransaction.Step<T> step) {
    long startNanos = System.nanoTime();
    boolean hasSucceeded = false;
    LocalResult<T> result;
    try {
      result = store.transactDeferringNotify(interruption.deadline(), step::run);
      hasSucceeded = true;
      notifyCommitted(result.commit(), startNanos);
    } finally {
      listener.onTransactionFinished(System.nanoTime() - startNanos, hasSucceeded);
    }
    afterCommit.accept(result.commit());
    return result.value();
  }

  private void notifyCommitted(@Nullable Commit commit, long startNanos) {
    if (commit != null) {
      listener.onCommitted(commit, System.nanoTime() - startNanos);
    }
  }

  /// Publishes the committed writes to subscribers and peers. Called after the client has been sent
  /// its response.
  public void publishCommits() {
    store.notifyCommits();
  }

  /// Starts an explicit transaction, which includes earlier statements of the same message.
  ///
  /// @return false if one was already open
  public boolean begin() {
    if (isOpen()) {
      return false;
    }
    state = State.OPEN;
    earlySavepoints.clear();
    return true;
  }

  /// Commits the transaction.
  ///
  /// @return false if the transaction had failed and was rolled back instead
  public boolean commit() {
    boolean hasFailed = state == State.FAILED;
    InteractiveTransaction current = writeTransaction;
    writeTransaction = null;
    state = State.NONE;
    if (current == null) {
      return !hasFailed;
    }
    if (hasFailed) {
      current.close();
      return false;
    }
    long startNanos = System.nanoTime();
    boolean hasSucceeded = false;
    Commit commit;
    try {
      commit = current.commit(interruption.deadline());
      notifyCommitted(commit, startNanos);
      hasSucceeded = true;
    } finally {
      listener.onTransactionFinished(System.nanoTime() - startNanos, hasSucceeded);
    }
    afterCommit.accept(commit);
    return true;
  }

  public void rollback() {
    if (writeTransaction != null) {
      writeTransaction.close();
      writeTransaction = null;
    }
    state = State.NONE;
  }

  /// Commits the implicit transaction, if any, at the end of a message or pipeline.
  public void endImplicit() {
    if (state == State.IMPLICIT) {
      commit();
    }
  }

  /// Records that a statement has failed.
  public void fail() {
    if (!isOpen()) {
      rollback();
      return;
    }
    state = State.FAILED;
    if (writeTransaction != null) {
      writeTransaction.pause(); // the client may still roll back to a savepoint
    }
  }

  public void savepoint(String name) {
    if (name.length() > SAVEPOINT_NAME_CHARS_MAX) {
      throw new PgException(
          "42622", "a savepoint name is limited to " + SAVEPOINT_NAME_CHARS_MAX + " characters");
    }
    if (writeTransaction == null) {
      earlySavepoints.add(name);
    } else {
      writeTransaction.savepoint(interruption.deadline(), name);
    }
  }

  /// @return false if no savepoint has this name
  public boolean rollbackTo(String savepoint) {
    boolean exists;
    if (writeTransaction == null) {
      int at = earlySavepoints.lastIndexOf(savepoint);
      exists = at >= 0;
      if (exists) {
        earlySavepoints.subList(at + 1, earlySavepoints.size()).clear();
      }
    } else {
      exists = writeTransaction.rollbackTo(interruption.deadline(), savepoint);
    }
    if (exists) {
      schemaChanges += schemaChanges > 0 ? 1 : 0;
      state = State.OPEN;
    }
    return exists;
  }

  /// @return false if no savepoint has this name
  public boolean release(String savepoint) {
    if (writeTransaction != null) {
      return writeTransaction.release(interruption.deadline(), savepoint);
    }
    int at = earlySavepoints.lastIndexOf(savepoint);
    earlySavepoints.subList(Math.max(at, 0), at < 0 ? 0 : earlySavepoints.size()).clear();
    return at >= 0;
  }

  /// Applies the grants that the client has when it sends a statement.
  private record RestrictedStep<T extends @Nullable Object>(
      InteractiveTransaction.Step<T> step,
      Identity user,
      Auditor auditor,
      boolean needsReplicas,
      boolean ignoresForeignKeys)
      implements InteractiveTransaction.Step<T> {
    @Override
    public T run(LocalSession session) {
      SqlAccess.restrict(session, user);
      auditor.watch(session);
      session.requireReplicatedTables(needsReplicas);
      if (ignoresForeignKeys) {
        session.disableForeignKeys();
      }
      return step.run(session);
    }

    @Override
    public long digest(T result) {
      return step.digest(result);
    }

    @Override
    public long bytes() {
      return step.bytes();
    }
  }
}
