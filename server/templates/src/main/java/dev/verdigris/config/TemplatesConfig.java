package dev.verdigris.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// The templates that the node renders whenever their data changes.
///
/// @param entries the templates in configuration order; empty if there are none
public record TemplatesConfig(List<Entry> entries) {
  public static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(60);
  public static final Duration COMMAND_INTERVAL = Duration.ofSeconds(2);
  public static final Duration DELAY_LEAST = Duration.ofMillis(100);
  public static final Duration DELAY_MOST = Duration.ofSeconds(2);

  /// @param source the template file
  /// @param target the output file
  /// @param command the program and arguments to run after the output changes; empty for none
  /// @param delayLeast how long the data must stay unchanged before rendering
  /// @param delayMost the maximum delay before rendering while changes continue
  /// @param check the program and arguments that must accept new content; empty for none
  /// @param commandInterval the minimum time from the end of the command to its next run
  public record Entry(
      Path source,
      Path target,
      List<String> command,
      Duration commandTimeout,
      Duration delayLeast,
      Duration delayMost,
      List<String> check,
      Duration commandInterval) {
    public Entry {
      command = List.copyOf(command);
      check = List.copyOf(check);
    }

    /// Creates an entry without a check, and with the default interval.
    public Entry(
        Path source,
        Path target,
        List<String> command,
        Duration commandTimeout,
        Duration delayLeast,
        Duration delayMost) {
      this(
          source,
          target,
          command,
          commandTimeout,
          delayLeast,
          delayMost,
          List.of(),
          COMMAND_INTERVAL);
    }
  }

  public TemplatesConfig {
    entries = List.copyOf(entries);
  }
}
