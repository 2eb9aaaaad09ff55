package dev.verdigris.postgres.wire;

/// Thrown when a client sends a malformed or oversized message. The rest of its stream can no
/// longer be interpreted.
public final class ProtocolViolationException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public ProtocolViolationException(String message) {
    super(message, null, false, false);
  }
}
