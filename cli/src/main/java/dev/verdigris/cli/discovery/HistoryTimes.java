package dev.verdigris.cli.discovery;

import dev.verdigris.discovery.definition.GoDuration;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.OffsetTime;

/// Parses the bounds of a period. A time without an offset is in UTC, like those that the history prints.
public final class HistoryTimes {

  private HistoryTimes() {}

  /// @param now the origin of an age
  /// @param latest a time of day means its last occurrence until then
  /// @throws DateTimeException if the text is neither an age nor a time
  public static Instant parse(String text, Instant now, Instant latest) {
    Duration age =
        text.matches("\\d{1,5}d")
            ? Duration.ofDays(Long.parseLong(text.substring(0, text.length() - 1)))
            : GoDuration.parse(text);
    if (age != null) {
      return now.minus(age.abs());
    }
    if (text.matches("\\d{1,2}:.*")) {
      OffsetTime time = OffsetTime.parse(withOffset(text.charAt(1) == ':' ? "0" + text : text));
      Instant sameDay = latest.atOffset(time.getOffset()).with(time).toInstant();
      return sameDay.isAfter(latest) ? sameDay.minus(Duration.ofDays(1)) : sameDay;
    }
    String time = text.replace(' ', 'T');
    return OffsetDateTime.parse(withOffset(time.contains("T") ? time : time + "T00:00"))
        .toInstant();
  }

  private static String withOffset(String time) {
    return time.matches(".*:.*[Z+-].*") ? time : time + "Z";
  }
}
