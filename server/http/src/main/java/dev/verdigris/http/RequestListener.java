package dev.verdigris.http;

import dev.verdigris.store.Commit;
import org.jspecify.annotations.Nullable;

/// Notified of finished requests, on the threads that handled them. Implementations must not block.
public interface RequestListener {
  RequestListener NONE = new RequestListener() {};

  /// Called when a query has returned its last row or failed. Not called if the client
  /// disconnected.
  ///
  /// @param nanos the time since the request was received
  default void queried(long nanos, boolean hasSucceeded) {}

  /// Called when a transaction has been committed or has failed.
  ///
  /// @param nanos the time since the request was received
  default void transacted(long nanos, boolean isCommitted) {}

  /// Called when a transaction has created a new version.
  ///
  /// @param traceparent the unvalidated `traceparent` header; null if it was absent
  /// @param nanos the time since the request was received
  default void committed(Commit commit, @Nullable String traceparent, long nanos) {}
}
