package dev.verdigris.templates;

import dev.verdigris.config.TemplatesConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// A template and its destination.
///
/// @param source the template file
/// @param target the output file
/// @param check the program and arguments that must accept new content; empty for none
/// @param command the program and arguments to run after the output changes; empty for none
/// @param commandTimeout the time after which the check or the command is terminated
/// @param commandInterval the minimum time from the end of the command to its next run
public record Template(
    Path source,
    Path target,
    List<String> check,
    List<String> command,
    Delays delays,
    Duration commandTimeout,
    Duration commandInterval) {
  public Template {
    check = List.copyOf(check);
    command = List.copyOf(command);
    if (source.toString().isEmpty() || target.toString().isEmpty()) {
      throw new IllegalArgumentException("a template requires a source and a target");
    }
    if (source.toAbsolutePath().normalize().equals(target.toAbsolutePath().normalize())) {
      throw new IllegalArgumentException(
          "the output would overwrite the template " + source + "; choose another target");
    }
  }

  /// Creates a template without a check, and with the default timing.
  public Template(Path source, Path target, List<String> command) {
    this(
        source,
        target,
        List.of(),
        command,
        Delays.DEFAULT,
        TemplatesConfig.COMMAND_TIMEOUT,
        TemplatesConfig.COMMAND_INTERVAL);
  }
}
