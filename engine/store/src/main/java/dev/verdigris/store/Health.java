package dev.verdigris.store;

import java.time.Instant;

/// Whether a store can write.
public sealed interface Health {
  /// No write failure is known.
  record Healthy() implements Health {}

  /// The disk is full, read-only or failing. Reads continue. Every write is attempted and fails
  /// with the disk's error until the disk recovers, which the store tests automatically.
  ///
  /// @param since when the failure was first noticed, for display
  /// @param reason a human-readable description
  record Unhealthy(Instant since, String reason) implements Health {}
}
