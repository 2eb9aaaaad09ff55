package dev.verdigris.cli.support;

import dev.verdigris.config.Config;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/// The environment in which a command runs.
///
/// @param defaultConfig the configuration file to use if none is specified
/// @param directory the working directory
/// @param environment the environment variables, which may override individual settings
public record CliEnvironment(Path defaultConfig, Path directory, Map<String, String> environment) {
  public static CliEnvironment current() {
    return new CliEnvironment(Config.DEFAULT_FILE, Path.of(""), System.getenv());
  }

  /// Returns the command that a user types to run this program from the working directory.
  public static String launcher() {
    return Files.isExecutable(Path.of("verdigris")) ? "./verdigris" : "verdigris";
  }
}
