package dev.verdigris.client;

import java.net.URI;
import java.net.UnknownHostException;
import tools.jackson.core.JacksonException;

/// The node could not be asked, or refused.
public final class ClientException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final int status;

  /// @param status the HTTP status; 0 if there was no answer
  ClientException(int status, String message) {
    super(message);
    this.status = status;
  }

  static ClientException noAnswer(URI node, Exception why) {
    String reason =
        why instanceof UnknownHostException
            ? "no address is known for this host"
            : why instanceof JacksonException inJson
                ? inJson.getOriginalMessage()
                : why.getMessage();
    // Channels say nothing when they are closed by an interruption.
    return new ClientException(
        0, "cannot talk to " + node + ": " + (reason == null ? why : reason));
  }

  public int status() {
    return status;
  }

  /// Whether the same may succeed at another time, or at another node.
  boolean mayPass() {
    return status == 0 || status >= 500;
  }
}
