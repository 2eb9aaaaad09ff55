package dev.verdigris.crr;

/// Thrown when existing rows prevent a table alteration. The current transaction must be rolled
/// back. The message describes the obstacle.
public final class AlterationException extends RuntimeException {
  private static final long serialVersionUID = 1;

  AlterationException(String message) {
    super(message);
  }

  /// Returns the message, which is never null.
  public String message() {
    return String.valueOf(getMessage());
  }
}
