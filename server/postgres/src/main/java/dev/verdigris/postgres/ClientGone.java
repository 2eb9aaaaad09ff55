package dev.verdigris.postgres;

import java.io.IOException;

/// The client takes no more answers.
final class ClientGone extends RuntimeException {
  private static final long serialVersionUID = 1;

  ClientGone(IOException cause) {
    super(cause);
  }
}
