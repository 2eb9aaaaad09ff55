package dev.verdigris.postgres.types;

import org.jspecify.annotations.Nullable;

/// A time of day.
///
/// @param micros since midnight, up to a whole day
/// @param offsetSeconds how far its clock is ahead of UTC; null if it does not say
record TimeOfDay(long micros, @Nullable Integer offsetSeconds) {
  /// @param cutsDate whether a date before it does not count; otherwise there must be none
  static TimeOfDay parse(PgType type, String text, boolean cutsDate) {
    TimeScanner scanned = TimeScanner.scan(type, text);
    if (!scanned.hasTime() || !cutsDate && scanned.date() != null) {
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

  /// That of UTC if it does not say.
  int zoneSeconds() {
    return offsetSeconds == null ? 0 : offsetSeconds;
  }

  /// `10:00:00-05:30`, or without the zone.
  @Override
  public String toString() {
    var text = new StringBuilder(24);
    Times.appendTime(text, micros);
    if (offsetSeconds != null) {
      int offset = Math.abs(offsetSeconds);
      Times.two(text.append(offsetSeconds < 0 ? '-' : '+'), offset / 3600);
      if (offset % 3600 != 0) {
        Times.two(text.append(':'), offset / 60 % 60);
      }
      if (offset % 60 != 0) {
        Times.two(text.append(':'), offset % 60);
      }
    }
    return text.toString();
  }
}
