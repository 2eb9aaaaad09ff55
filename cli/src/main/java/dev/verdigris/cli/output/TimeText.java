package dev.verdigris.cli.output;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/// Formats times for tables and messages.
public final class TimeText {
  private TimeText() {}

  /// Returns a time in UTC, to the second, in a form that `--since` accepts.
  public static String of(Instant time) {
    return time.truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
