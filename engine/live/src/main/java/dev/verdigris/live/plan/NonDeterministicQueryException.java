package dev.verdigris.live.plan;

/// Thrown when a query cannot be a live query because its result can change without a write. The
/// message suggests an alternative.
public final class NonDeterministicQueryException extends RuntimeException {
  private static final long serialVersionUID = 1;

  NonDeterministicQueryException(String message) {
    super(message);
  }
}
