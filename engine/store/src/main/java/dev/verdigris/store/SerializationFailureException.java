package dev.verdigris.store;

/// Thrown when an interactive transaction cannot continue because a concurrent write changed a
/// result that it had returned. It is rolled back, and a retry from the start may succeed.
public final class SerializationFailureException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public SerializationFailureException(String message) {
    super(message);
  }
}
