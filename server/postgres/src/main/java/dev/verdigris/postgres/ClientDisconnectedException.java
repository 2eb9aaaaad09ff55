package dev.verdigris.postgres;

import java.io.IOException;

/// Thrown when the client's connection is closed and no more responses can be sent.
final class ClientDisconnectedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  ClientDisconnectedException(IOException cause) {
    super(cause);
  }
}
