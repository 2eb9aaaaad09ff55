package dev.verdigris.discovery.consulapi.http;

import java.nio.charset.StandardCharsets;

/// Thrown to reject a request. The message is sent to the client as plain text.
public final class ApiException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient Response response;

  public ApiException(int status, String message) {
    this(Response.text(status, message));
  }

  ApiException(Response response) {
    super(new String(response.body(), StandardCharsets.UTF_8), null, false, false);
    this.response = response;
  }

  public static ApiException badRequest(String message) {
    return new ApiException(400, message);
  }

  /// Rejects a feature that would be unsafe with eventual consistency.
  ///
  /// @param feature the subject of the message, in the singular
  public static ApiException needsConsensus(String feature) {
    return badRequest(
        feature
            + " is not supported: it needs consensus, and Verdigris nodes keep working on both"
            + " sides of a network partition; keep Consul or use etcd for this client");
  }

  Response response() {
    return response;
  }
}
