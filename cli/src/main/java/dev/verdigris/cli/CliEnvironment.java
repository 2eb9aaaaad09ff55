package dev.verdigris.cli;

import dev.verdigris.config.Config;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/// What a command finds where it is started.
///
/// @param defaultConfig the configuration that is looked for if none is named
/// @param folder the current one
/// @param environment may override single settings
record CliEnvironment(Path defaultConfig, Path folder, Map<String, String> environment) {
  static CliEnvironment current() {
    return new CliEnvironment(Config.DEFAULT_FILE, Path.of(""), System.getenv());
  }

  /// What people type here to run this program.
  static String launcher() {
    return Files.isExecutable(Path.of("verdigris")) ? "./verdigris" : "verdigris";
  }
}
