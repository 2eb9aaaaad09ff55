package dev.verdigris.component;

import dev.verdigris.model.DbVersion;
import org.jspecify.annotations.Nullable;

/// Receives the activity of clients, for metrics and traces. The methods are called on the threads
/// that serve the clients and must be fast. Durations are measured from the arrival of the request.
public interface ClientObserver {
  ClientObserver NONE = new ClientObserver() {};

  /// The description of the metric `corro_api_active_streams`, which has series from several
  /// components.
  String ACTIVE_STREAMS_HELP =
      "Responses in progress, by `source`: `queries` for query results, `subscriptions` for live"
          + " query subscribers, `postgres` for PostgreSQL sessions.";

  /// A query has returned its last row or has failed.
  default void onQuery(long nanos, boolean succeeded) {}

  /// A transaction over HTTP has been committed or rejected.
  default void onHttpTransaction(long nanos, boolean committed) {}

  /// A transaction over HTTP has created a version.
  ///
  /// @param traceparent the unvalidated request header of that name; null if there was none
  default void onHttpCommit(DbVersion version, @Nullable String traceparent, long nanos) {}

  default void onPostgresLogin() {}

  default void onPostgresLogout() {}

  /// A write transaction of a PostgreSQL client has ended.
  default void onPostgresTransaction(long nanos, boolean committed) {}

  /// A transaction of a PostgreSQL client has created a version.
  default void onPostgresCommit(DbVersion version, long nanos) {}
}
