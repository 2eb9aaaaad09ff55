package dev.verdigris.bench.chaos;

/// Thrown when the cluster breaks a guarantee.
public final class ViolationException extends RuntimeException {
  private static final long serialVersionUID = 1;

  ViolationException(String message) {
    super(message);
  }
}
