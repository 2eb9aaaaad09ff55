package dev.verdigris.http;

/// Thrown when a response cannot be delivered because the client closed the connection, reset the
/// stream or stalled.
final class ClientDisconnectedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  ClientDisconnectedException(String reason) {
    super(reason, null, false, false);
  }
}
