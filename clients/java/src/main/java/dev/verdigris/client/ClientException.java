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

  static ClientException noAnswer(URI node, Exception why) {
    String reason =
        why instanceof UnknownHostException
            ? "unknown host"
            : why instanceof JacksonException inJson
                ? inJson.getOriginalMessage()
                : why.getMessage();
    // A channel that is closed by an interrupt throws an exception without a message.
    return new ClientException(
        0, "cannot communicate with " + node + ": " + (reason == null ? why : reason));
  }

  /// Returns the HTTP status code, or 0 if no response was received.
  public int status() {
    return status;
  }

  /// Returns whether the same request may succeed later or on another node.
  boolean mayPass() {
    return status == 0 || status >= 500;
  }
}
