package dev.verdigris.consul;

import java.io.IOException;

/// Thrown if a server has responded to a request of [ConsulHttp] with an error.
public final class ConsulException extends IOException {
  private static final long serialVersionUID = 1;

  private final int status;

  ConsulException(int status, String message) {
    super(message);
    this.status = status;
  }

  /// Returns the HTTP status.
  public int status() {
    return status;
  }
}
