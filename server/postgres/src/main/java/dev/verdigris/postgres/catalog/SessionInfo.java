package dev.verdigris.postgres.catalog;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The session information that SQL functions expose. Called on the session's thread.
public interface SessionInfo {
  /// Returns the database name that the client connected with.
  String database();

  String user();

  /// Returns the backend process ID, which identifies the session in cancel requests.
  int processId();

  /// Returns whether the session may change rows.
  boolean mayWrite();

  Instant serverStart();

  /// Returns a setting that the session has set, or that differs from the default in [Settings].
  ///
  /// @param name the lowercase name
  /// @return null if there is no such setting
  @Nullable String setting(String name);

  /// Implements `set_config`, which behaves like `SET`.
  ///
  /// @param local whether the value lasts only until the end of the transaction
  void set(String name, String value, boolean local);
}
