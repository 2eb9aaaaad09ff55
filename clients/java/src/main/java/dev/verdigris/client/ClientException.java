package dev.verdigris.client;

import java.net.URI;
import java.net.UnknownHostException;
import tools.jackson.core.JacksonException;

/// Thrown when a node cannot be reached or rejects a request.
public final class ClientException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final int status;

  /// @param status the HTTP status code; 0 if no response was received
  ClientException(int status, String message) {
    super(message);
    this.status = status;
  }

  static ClientException noResponse(URI node, Exception cause) {
    String reason =
        cause instanceof UnknownHostException
            ? "unknown host"
            : cause instanceof JacksonException jsonError
                ? jsonError.getOriginalMessage()
                : cause.getMessage();
    // A channel that is closed by an interrupt throws an exception without a message.
    return new ClientException(
        0, "cannot communicate with " + node + ": " + (reason == null ? cause : reason));
  }

  /// Returns the HTTP status code, or 0 if no response was received.
  public int status() {
    return status;
  }

  /// Returns whether the same request may succeed later or on another node.
  boolean isRetryable() {
    return status == 0 || status >= 500;
  }

  /// Returns whether a [client that requires a ready node][VerdigrisClient#requiringReadyNode] has
  /// queried one that is still catching up.
  public boolean isNotCaughtUp() {
    return status() == 503 && String.valueOf(getMessage()).startsWith("not_caught_up");
  }
}
