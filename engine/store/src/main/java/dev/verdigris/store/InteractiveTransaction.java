package dev.verdigris.store;

import org.jspecify.annotations.Nullable;

/// A client transaction in which each step may depend on the result of the previous one.
///
/// The steps run on the writer thread in one SQLite transaction, which blocks all other writes. An
/// idle client must not hold that lock. If the transaction is idle for a few milliseconds while
/// other writes are queued, it is rolled back, and its steps are replayed before the next one runs.
/// If a replayed step returns a different result, a concurrent write has changed data that the
/// client relied on. The transaction then fails with [SerializationFailureException], and the
/// client must retry it.
///
/// A step that fails has no effect, and the transaction continues. Not thread-safe.
public interface InteractiveTransaction extends AutoCloseable {
  /// The memory limit for steps that are kept for replay. A larger transaction cannot be replayed:
  /// it keeps the writer for longer while other writes wait, and fails if it then loses the writer.
  int STEPS_BYTES_MAX = 8 << 20;

  /// One step of the transaction.
  interface Step<T extends @Nullable Object> {
    /// Runs the step. It may be replayed, so it must have no side effects outside the session.
    T run(LocalSession session);

    /// Returns a hash that is equal for results that look the same to the client.
    long digest(T result);

    /// Returns the memory used by the step, including its parameters.
    long bytes();
  }

  /// Runs the next step, and returns its result or throws its exception.
  ///
  /// @param deadline when to interrupt the step or stop waiting for the writer
  /// @throws SerializationFailureException if the transaction cannot continue; the caller must
  ///     close it
  /// @throws StoreException if the step could not be started; it may be retried
  <T extends @Nullable Object> T run(Deadline deadline, Step<T> step);

  /// Runs `work` on the writer thread, which saves a thread handoff for each step that it
  /// [runs][#run]. It must not block, and must not end the transaction except with [#pause] or
  /// [#close].
  void runOnWriter(Deadline deadline, Runnable work);

  /// Creates a savepoint. If a name is used more than once, it refers to the latest savepoint.
  void savepoint(Deadline deadline, String name);

  /// Rolls back to a savepoint, which remains in place.
  ///
  /// @return false if the savepoint does not exist
  boolean rollbackTo(Deadline deadline, String savepoint);

  /// Releases a savepoint and all later ones, keeping the work done since.
  ///
  /// @return false if the savepoint does not exist
  boolean release(Deadline deadline, String savepoint);

  /// Releases the writer until the next step. Call this when the client is known to be idle.
  void pause();

  /// Commits all steps atomically. The transaction ends whether or not this succeeds.
  ///
  /// @return the new version, or null if no replicated row was touched
  /// @throws SerializationFailureException if a replayed step returned a different result
  @Nullable Commit commit(Deadline deadline);

  /// Rolls back uncommitted work.
  /// Returns the size of the steps that are kept for a replay.
  long retainedBytes();

  @Override
  void close();
}
