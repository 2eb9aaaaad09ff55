package dev.verdigris.cli.support;

import dev.verdigris.discovery.definition.GoDuration;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/// Parses an option that is an age or a time.
public final class TimeOption {
  private TimeOption() {}

  /// @throws ParameterException if `text` is neither
  public static Instant parse(CommandSpec command, String option, String text, Instant now) {
    Duration age =
        text.matches("\\d{1,5}d")
            ? Duration.ofDays(Long.parseLong(text.substring(0, text.length() - 1)))
            : GoDuration.parse(text);
    if (age != null) {
      return now.minus(age.abs());
    }
    String time = text.replace(' ', 'T');
    time += time.contains("T") ? "" : "T00:00";
    try {
      Instant parsed =
          OffsetDateTime.parse(time.matches(".*T.*[Z+-].*") ? time : time + "Z").toInstant();
      return Instant.ofEpochMilli(parsed.toEpochMilli()); // rejects a time that no request can hold
    } catch (DateTimeException | ArithmeticException _) {
      throw new ParameterException(
          command.commandLine(),
          option
              + " must be an age such as 90m or 7d, or a time such as 2026-03-01T22:00, not '"
              + text
              + "'");
    }
  }
}
