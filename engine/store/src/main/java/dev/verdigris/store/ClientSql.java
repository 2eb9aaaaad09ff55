package dev.verdigris.store;

import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.Connection;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs the SQL of clients: transactions and queries. The HTTP and PostgreSQL front ends use it.
///
/// The methods may be called from any thread, including virtual threads.
public interface ClientSql extends QueryExecutor {
  /// Returns the actor ID under which local transactions are written.
  ActorId actor();

  /// Runs a client transaction on the writer thread and returns when it is committed. An exception
  /// from `work` rolls it back. A statement that is running at the deadline is interrupted.
  ///
  /// Transactions that are queued at the same time share a group commit, and none of these calls
  /// returns before that commit. They are isolated from each other's failures, but `work` is run
  /// again if another member aborts the shared SQLite transaction. It must therefore have no side
  /// effects outside its session, and must not block. Use [#transactUngrouped] for other work.
  ///
  /// @throws StoreException if the transaction could not be started; the database is unchanged
  <T extends @Nullable Object, X extends Exception> LocalResult<T> transact(
      Deadline deadline, LocalWork<T, X> work) throws X;

  /// Like [#transact], but may return before the [StoreListener] is notified. The caller responds
  /// to its client first and then calls [#notifyCommits].
  <T extends @Nullable Object, X extends Exception> LocalResult<T> transactDeferringNotify(
      Deadline deadline, LocalWork<T, X> work) throws X;

  /// Like [#transact], but runs `work` at most once and outside any group commit, for example
  /// because it waits for a client between statements. All other writes wait meanwhile.
  <T extends @Nullable Object, X extends Exception> LocalResult<T> transactUngrouped(
      Deadline deadline, LocalWork<T, X> work) throws X;

  /// The outcome of a finished transaction.
  interface Outcome<T extends @Nullable Object, X extends Exception> {
    /// Returns or throws what [ClientSql#transact] would have.
    LocalResult<T> get() throws X;
  }

  /// Like [#transact], but asynchronous. The caller responds to its client and then calls
  /// [#notifyCommits].
  ///
  /// @param deadline not checked while the transaction is queued, only once the writer reaches it
  /// @param isSmall whether to try the transaction on the calling thread. It then completes before
  ///     this method returns, provided that the writer is idle and it takes at most 1 ms.
  /// @param onCompletion called once on the writing thread, possibly before the [StoreListener] is
  ///     notified. It must be fast, because all other writes wait for it.
  /// @throws StoreException if the queue is full; `onCompletion` is not called
  <T extends @Nullable Object, X extends Exception> void transactAsync(
      Deadline deadline,
      LocalWork<T, X> work,
      boolean isSmall,
      Consumer<Outcome<T, X>> onCompletion);

  /// Notifies the [StoreListener] of the commits whose notification was deferred.
  void notifyCommits();

  /// Begins a transaction whose client chooses each statement after seeing the previous result. It
  /// acquires no lock before its first step.
  InteractiveTransaction beginInteractive();

  /// Runs `setup` on the write connection and waits for it, for example to register the SQL
  /// functions of a client protocol.
  void prepareWriter(Consumer<Connection> setup);

  /// Tries to run a query on the calling thread, for event loops and other threads that must not
  /// block. The query must be a single statement, which is its own transaction, so its columns are
  /// certain only after its first step.
  ///
  /// @return null if the query takes longer than 1 ms or no connection is free; `work` may have run
  ///     in part
  <T, X extends Exception> @Nullable T tryQueryInline(QueryWork<T, X> work) throws X;

  /// Opens a dedicated read connection for a client session. The caller uses it on a platform
  /// thread and closes it before the store.
  ///
  /// @param name identifies the reader in reports of long-running queries
  /// @param shouldInterrupt polled while a query runs
  /// @throws StoreException if the process has no memory for another connection
  ClientReader openClientReader(String name, BooleanSupplier shouldInterrupt);
}
