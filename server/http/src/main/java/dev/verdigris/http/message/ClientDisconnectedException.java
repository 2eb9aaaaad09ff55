package dev.verdigris.http.message;

/// Thrown when a response cannot be delivered because the client closed the connection, reset the
/// stream or stalled.
public final class ClientDisconnectedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public ClientDisconnectedException(String reason) {
    super(reason, null, false, false);
  }
}
