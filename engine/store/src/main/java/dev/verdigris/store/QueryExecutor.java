package dev.verdigris.store;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Runs read-only client queries on the reader pool. May be called from any thread.
public interface QueryExecutor {
  /// Runs `work` on a reader thread, in one read transaction. A statement that is running at the
  /// deadline is interrupted.
  ///
  /// @throws StoreException if the query could not be started
  <T extends @Nullable Object, X extends Exception> T query(Deadline deadline, QueryWork<T, X> work)
      throws X;

  /// Like [#query], but a short query does not wait behind long ones of the same user. If no reader
  /// becomes free soon, `trial` runs on a spare one, and is discarded if it takes long.
  ///
  /// @param trial does the same as `work`, without side effects. It returns nothing to give up
  <T> T queryOrTrial(
      Deadline deadline,
      QueryWork<T, RuntimeException> work,
      QueryWork<Optional<T>, RuntimeException> trial);

  /// Returns the registry in which front ends track the statements of their clients.
  StatementRegistry statements();
}
