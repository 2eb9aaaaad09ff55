package dev.verdigris.postgres.catalog;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// What a session says of itself to functions that clients call. Asked on its thread.
public interface SessionFacts {
  /// The name under which the client has connected to the database.
  String database();

  String user();

  /// The number by which another connection can cancel what this one does.
  int processId();

  /// Whether it may change rows.
  boolean mayWrite();

  Instant serverStart();

  /// A setting that this session has given, or that differs from [Settings].
  ///
  /// @param name in small letters
  /// @return null if there is none
  @Nullable String setting(String name);

  /// `set_config`: as `SET`.
  ///
  /// @param local until the end of the transaction
  void set(String name, String value, boolean local);
}
