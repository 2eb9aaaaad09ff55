package dev.verdigris.consul;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// What Consul says to one question.
///
/// @param status of HTTP
/// @param index of `X-Consul-Index`, by which one can wait for the next change; 0 if there is none
record Answer(int status, long index, byte[] body) {
  static final int OK = 200;

  static final String INDEX_HEADER = "x-consul-index";
  private static final int SHOWN_CHARS_MAX = 200;

  /// @param header null if it did not come
  static long index(@Nullable String header) {
    try {
      return header == null ? 0 : Math.max(0, Long.parseLong(header.strip()));
    } catch (NumberFormatException _) {
      return 0;
    }
  }

  /// For people, of an answer that is none.
  String refusal() {
    String said = new String(body, StandardCharsets.UTF_8).strip();
    return String.format(
        Locale.ROOT,
        "HTTP status %d%s",
        status,
        said.isEmpty() ? "" : ": " + said.substring(0, Math.min(said.length(), SHOWN_CHARS_MAX)));
  }
}
