package dev.verdigris.consul;

import java.io.IOException;

/// Thrown if a server has responded to a request of [ConsulClient] with an error.
public final class ConsulException extends IOException {
  private static final long serialVersionUID = 1;

  private final int status;

  ConsulException(int status, String message) {
    super(message);
    this.status = status;
  }

  /// Returns whether the request has exceeded a rate limit. A leader reports that with status 503.
  public boolean isRateLimit() {
    return status == 429
        || (status >= 500 && String.valueOf(getMessage()).contains("rate limit exceeded"));
  }

  /// Returns the HTTP status.
  public int status() {
    return status;
  }
}
