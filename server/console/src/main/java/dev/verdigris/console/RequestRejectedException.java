package dev.verdigris.console;

/// Rejects a request with an HTTP status and a message for the user.
final class RequestRejectedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final int status;

  RequestRejectedException(int status, String message) {
    super(message, null, false, false);
    this.status = status;
  }

  int status() {
    return status;
  }
}
