package dev.verdigris.client;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// What a node is asked, always by `POST` and with JSON.
///
/// @param target path and query string
/// @param bearerToken null for none
/// @param silenceMillisMax how long the node may say nothing; 0 for no limit
/// @param isRepeatable whether it does no harm to send it twice
record Request(
    String target,
    @Nullable String bearerToken,
    byte[] body,
    int silenceMillisMax,
    boolean isRepeatable) {
  /// Asks for errors as SQLite words them, without what Corrosion puts around them.
  static final String ERRORS_HEADER = "verdigris-errors";

  static final String ERRORS_PLAIN = "plain";

  Request {
    if (bearerToken != null && bearerToken.chars().anyMatch(c -> c == '\r' || c == '\n')) {
      throw new IllegalArgumentException("a bearer token of several lines");
    }
  }

  /// All that goes before the body; RFC 9112, section 3.
  byte[] head(Endpoint peer) {
    return ("POST "
            + target
            + " HTTP/1.1\r\n"
            + "host: "
            + peer
            + "\r\n"
            + "content-type: application/json\r\n"
            + "content-length: "
            + body.length
            + "\r\n"
            + ERRORS_HEADER
            + ": "
            + ERRORS_PLAIN
            + "\r\n"
            + (bearerToken == null ? "" : "authorization: Bearer " + bearerToken + "\r\n")
            + "\r\n")
        .getBytes(StandardCharsets.ISO_8859_1);
  }
}
