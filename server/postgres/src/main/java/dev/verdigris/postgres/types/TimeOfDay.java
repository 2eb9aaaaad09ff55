package dev.verdigris.postgres.types;

import org.jspecify.annotations.Nullable;

/// A time of day.
///
/// @param micros microseconds since midnight, up to and including 24:00
/// @param offsetSeconds the offset east of UTC; null if there is none
record TimeOfDay(long micros, @Nullable Integer offsetSeconds) {
  /// @param ignoresDate whether a leading date is ignored; otherwise it is an error
  static TimeOfDay parse(PgType type, String text, boolean ignoresDate) {
    TimeScanner scanned = TimeScanner.scan(type, text);
    if (!scanned.hasTime() || !ignoresDate && scanned.date() != null) {
      throw TimeScanner.syntax(type, text);
    }
    return new TimeOfDay(scanned.timeMicros(), scanned.offsetSeconds());
  }

  TimeOfDay withoutZone() {
    return new TimeOfDay(micros, null);
  }

  TimeOfDay withZone() {
    return new TimeOfDay(micros, zoneSeconds());
  }

  /// Returns the offset east of UTC, or 0 if there is none.
  int zoneSeconds() {
    return offsetSeconds == null ? 0 : offsetSeconds;
  }

  /// Formats the time as `10:00:00-05:30`, omitting the offset if there is none.
  @Override
  public String toString() {
    var text = new StringBuilder(24);
    Times.appendTime(text, micros);
    if (offsetSeconds != null) {
      int offset = Math.abs(offsetSeconds);
      Times.appendTwoDigits(text.append(offsetSeconds < 0 ? '-' : '+'), offset / 3600);
      if (offset % 3600 != 0) {
        Times.appendTwoDigits(text.append(':'), offset / 60 % 60);
      }
      if (offset % 60 != 0) {
        Times.appendTwoDigits(text.append(':'), offset % 60);
      }
    }
    return text.toString();
  }
}
