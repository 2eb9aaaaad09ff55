package dev.verdigris.postgres;

import dev.verdigris.store.ClientSql;
import dev.verdigris.store.Commit;
import dev.verdigris.store.InteractiveTransaction;
import dev.verdigris.store.LocalResult;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The transaction of a session: none, one of a single message or pipeline, or one that the client
/// has begun.
///
/// Until it writes it holds nothing, and each statement sees what is committed. From then on all
/// its statements run at the writer, where they see what it has written.
final class Transaction {
  private enum State {
    /// There is none.
    NONE('I'),
    /// It ends with the message or pipeline that began it.
    IMPLICIT('I'),
    OPEN('T'),
    /// A statement has failed: nothing but its end, or a way back to a savepoint, is taken.
    FAILED('E');

    private final char status;

    State(char status) {
      this.status = status;
    }
  }

  private final ClientSql store;
  private final Interruption interruption;
  private final SessionListener listener;
  private State state = State.NONE;
  private @Nullable InteractiveTransaction dialogue;
  private int schemaChanges;

  /// Savepoints from before the first write.
  private final List<String> early = new ArrayList<>();

  Transaction(ClientSql store, Interruption interruption, SessionListener listener) {
    this.store = store;
    this.interruption = interruption;
    this.listener = listener;
  }

  /// As the client is told after each answer.
  char status() {
    return state.status;
  }

  /// Whether the client has begun it.
  boolean isOpen() {
    return state == State.OPEN || state == State.FAILED;
  }

  boolean hasFailed() {
    return state == State.FAILED;
  }

  /// Whether statements have to run at the writer to see what was written before.
  boolean hasWritten() {
    return dialogue != null;
  }

  /// Another number after each change of tables that is not committed yet; 0 if there is none.
  int schemaChanges() {
    return dialogue == null ? 0 : schemaChanges;
  }

  /// A statement that was [written][#write] has changed tables.
  void noteSchemaChange() {
    schemaChanges++;
  }

  /// Runs a statement at the writer.
  ///
  /// @param isAlone whether nothing else belongs to its transaction
  <T extends @Nullable Object> T write(InteractiveTransaction.Step<T> step, boolean isAlone) {
    if (isAlone && state == State.NONE) {
      return writeAlone(step);
    }
    if (state == State.NONE) {
      state = State.IMPLICIT;
    }
    if (dialogue == null) {
      schemaChanges = 0;
      dialogue = store.dialogue();
      for (String savepoint : early) {
        dialogue.savepoint(interruption.deadline(), savepoint);
      }
    }
    return dialogue.run(interruption.deadline(), step);
  }

  /// Has `work` done on the writer's thread, if the transaction has written.
  void together(Runnable work) {
    if (dialogue != null) {
      dialogue.together(interruption.deadline(), work);
    }
  }

  private <T extends @Nullable Object> T writeAlone(InteractiveTransaction.Step<T> step) {
    long began = System.nanoTime();
    boolean hasSucceeded = false;
    try {
      LocalResult<T> result = store.transactPromptly(interruption.deadline(), step::run);
      hasSucceeded = true;
      tell(result.commit(), began);
      return result.value();
    } finally {
      listener.transacted(System.nanoTime() - began, hasSucceeded);
    }
  }

  private void tell(@Nullable Commit commit, long began) {
    if (commit != null) {
      listener.committed(commit, System.nanoTime() - began);
    }
  }

  /// The client has its answer: now others may hear of what was written.
  void answered() {
    store.announce();
  }

  /// The client begins one. What stands before it in the same message becomes a part of it.
  ///
  /// @return false if there was one already
  boolean begin() {
    if (isOpen()) {
      return false;
    }
    state = State.OPEN;
    early.clear();
    return true;
  }

  /// Makes durable what was written.
  ///
  /// @return false if it had failed, and nothing is kept
  boolean commit() {
    boolean hasFailed = state == State.FAILED;
    InteractiveTransaction written = dialogue;
    dialogue = null;
    state = State.NONE;
    if (written == null) {
      return !hasFailed;
    }
    if (hasFailed) {
      written.close();
      return false;
    }
    long began = System.nanoTime();
    boolean hasSucceeded = false;
    try {
      tell(written.commit(interruption.deadline()), began);
      hasSucceeded = true;
    } finally {
      listener.transacted(System.nanoTime() - began, hasSucceeded);
    }
    return true;
  }

  void rollback() {
    if (dialogue != null) {
      dialogue.close();
      dialogue = null;
    }
    state = State.NONE;
  }

  /// The message or pipeline ends that may have begun one.
  void endImplicit() {
    if (state == State.IMPLICIT) {
      commit();
    }
  }

  /// A statement has failed.
  void fail() {
    if (!isOpen()) {
      rollback();
      return;
    }
    state = State.FAILED;
    if (dialogue != null) {
      dialogue.pause(); // there may be a savepoint to go back to
    }
  }

  void savepoint(String name) {
    if (dialogue == null) {
      early.add(name);
    } else {
      dialogue.savepoint(interruption.deadline(), name);
    }
  }

  /// @return false if there is no savepoint of this name
  boolean rollbackTo(String savepoint) {
    boolean isThere;
    if (dialogue == null) {
      int at = early.lastIndexOf(savepoint);
      isThere = at >= 0;
      early.subList(at + 1, early.size()).clear();
    } else {
      isThere = dialogue.rollbackTo(interruption.deadline(), savepoint);
    }
    if (isThere) {
      schemaChanges += schemaChanges > 0 ? 1 : 0;
      state = State.OPEN;
    }
    return isThere;
  }

  /// @return false if there is no savepoint of this name
  boolean release(String savepoint) {
    if (dialogue != null) {
      return dialogue.release(interruption.deadline(), savepoint);
    }
    int at = early.lastIndexOf(savepoint);
    early.subList(Math.max(at, 0), at < 0 ? 0 : early.size()).clear();
    return at >= 0;
  }
}
