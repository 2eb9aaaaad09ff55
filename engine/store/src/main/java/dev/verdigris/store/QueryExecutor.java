package dev.verdigris.store;

import org.jspecify.annotations.Nullable;

/// Runs read-only client queries on the reader pool. May be called from any thread.
public interface QueryExecutor {
  /// Runs `work` on a reader thread, in one read transaction. A statement that is running at the
  /// deadline is interrupted.
  ///
  /// @throws StoreException if the query could not be started
  <T extends @Nullable Object, X extends Exception> T query(Deadline deadline, QueryWork<T, X> work)
      throws X;

  /// Returns the registry in which front ends track the statements of their clients.
  StatementRegistry statements();
}
