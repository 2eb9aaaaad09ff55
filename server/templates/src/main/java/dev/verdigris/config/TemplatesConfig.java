package dev.verdigris.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Files that the node keeps as the rows are.
///
/// @param entries in the order of the file; empty if there are none
public record TemplatesConfig(List<Entry> entries) {
  public static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(60);
  public static final Duration DELAY_LEAST = Duration.ofMillis(100);
  public static final Duration DELAY_MOST = Duration.ofSeconds(2);

  /// @param source the template
  /// @param target the file it becomes
  /// @param command what is run when the file has changed, and its arguments; empty for nothing
  /// @param delayLeast how long nothing must have changed until the file is written
  /// @param delayMost after which it is written although changes go on
  public record Entry(
      Path source,
      Path target,
      List<String> command,
      Duration commandTimeout,
      Duration delayLeast,
      Duration delayMost) {
    public Entry {
      command = List.copyOf(command);
    }
  }

  public TemplatesConfig {
    entries = List.copyOf(entries);
  }
}
