package dev.verdigris.client;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// An HTTP request to a node.
///
/// @param target the path and query string
/// @param bearerToken the token, or null to send none
/// @param body the JSON to `POST`, or null for a `GET`
/// @param readTimeoutMillis the read timeout; 0 for no limit
/// @param isRepeatable whether the request is safe to send twice
/// @param idempotencyKey the key by which the node recognizes a repetition, or null to send none
record Request(
    String target,
    @Nullable String bearerToken,
    byte @Nullable [] body,
    int readTimeoutMillis,
    boolean isRepeatable,
    @Nullable String idempotencyKey) {
  static final String KEY_HEADER = "idempotency-key";

  /// Requests plain SQLite error messages, without the prefixes that Corrosion adds.
  static final String ERRORS_HEADER = "verdigris-errors";

  static final String ERRORS_PLAIN = "plain";

  Request {
    if (bearerToken != null && bearerToken.chars().anyMatch(c -> c == '\r' || c == '\n')) {
      throw new IllegalArgumentException("the bearer token must not contain a line break");
    }
  }

  Request(
      String target,
      @Nullable String bearerToken,
      byte @Nullable [] body,
      int readTimeoutMillis,
      boolean isRepeatable) {
    this(target, bearerToken, body, readTimeoutMillis, isRepeatable, null);
  }

  /// Encodes the request line and headers (RFC 9112, section 3).
  byte[] head(Endpoint endpoint) {
    return ((body == null ? "GET " : "POST ")
            + target
            + " HTTP/1.1\r\n"
            + "host: "
            + endpoint
            + "\r\n"
            + "content-type: application/json\r\n"
            + "content-length: "
            + (body == null ? 0 : body.length)
            + "\r\n"
            + ERRORS_HEADER
            + ": "
            + ERRORS_PLAIN
            + "\r\n"
            + (bearerToken == null ? "" : "authorization: Bearer " + bearerToken + "\r\n")
            + (idempotencyKey == null ? "" : KEY_HEADER + ": " + idempotencyKey + "\r\n")
            + "\r\n")
        .getBytes(StandardCharsets.ISO_8859_1);
  }
}
