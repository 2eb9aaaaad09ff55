package dev.verdigris.http;

import dev.verdigris.store.Commit;
import org.jspecify.annotations.Nullable;

/// Told of requests that have ended, on the threads that answered them. Must be quick.
public interface RequestListener {
  RequestListener NONE = new RequestListener() {};

  /// A query gave its last row or failed; one whose client went away is not told of.
  ///
  /// @param nanos since it was asked
  default void queried(long nanos, boolean hasSucceeded) {}

  /// A transaction was committed or refused.
  ///
  /// @param nanos since it was asked for
  default void transacted(long nanos, boolean isCommitted) {}

  /// A transaction has become a version.
  ///
  /// @param traceparent the header of this name, whatever it holds; null if there was none
  /// @param nanos since it was asked for
  default void committed(Commit commit, @Nullable String traceparent, long nanos) {}
}
