package dev.verdigris.postgres.error;

import java.io.IOException;

/// Thrown when the client's connection is closed and no more responses can be sent.
public final class ClientDisconnectedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public ClientDisconnectedException(IOException cause) {
    super(cause);
  }
}
