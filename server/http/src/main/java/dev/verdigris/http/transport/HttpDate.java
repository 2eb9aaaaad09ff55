package dev.verdigris.http.transport;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/// Provides the value of the `Date` header, which is formatted at most once per second.
///
/// Sources: RFC 9110, sections 5.6.7 and 6.6.1.
final class HttpDate {
  private record Formatted(long epochSecond, String text) {}

  private static final DateTimeFormatter FORMAT =
      DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private static volatile Formatted last = new Formatted(Long.MIN_VALUE, "");

  private HttpDate() {}

  static String now() {
    long now = System.currentTimeMillis() / 1_000;
    Formatted formatted = last;
    if (formatted.epochSecond != now) {
      formatted = new Formatted(now, FORMAT.format(Instant.ofEpochSecond(now)));
      last = formatted;
    }
    return formatted.text;
  }
}
