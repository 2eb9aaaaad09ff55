package dev.verdigris.consul;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// An HTTP response from Consul.
///
/// @param status the HTTP status code
/// @param index the value of `X-Consul-Index`, for use in a blocking query; 0 if the header is
///     absent
/// @param isFiltered whether Consul left out entries that the token may not read
record ConsulResponse(int status, long index, boolean isFiltered, byte[] body) {
  static final int OK = 200;

  static final String INDEX_HEADER = "x-consul-index";
  static final String FILTERED_HEADER = "x-consul-results-filtered-by-acls";
  private static final int SHOWN_CHARS_MAX = 200;

  /// @param header the header value; null if it is absent
  static long index(@Nullable String header) {
    try {
      return header == null ? 0 : Math.max(0, Long.parseLong(header.strip()));
    } catch (NumberFormatException _) {
      return 0;
    }
  }

  /// Describes an error response for a log or error message.
  String describeError() {
    String text = new String(body, StandardCharsets.UTF_8).strip();
    return String.format(
        Locale.ROOT,
        "HTTP status %d%s",
        status,
        text.isEmpty() ? "" : ": " + text.substring(0, Math.min(text.length(), SHOWN_CHARS_MAX)));
  }
}
