package dev.verdigris.config;

/// The `[paths]` section: how relative paths are resolved.
public record PathsConfig(RelativeTo relativeTo) {
  /// The base directory of relative paths.
  public enum RelativeTo {
    /// The working directory of the process.
    WORKING_FOLDER,
    /// The directory of the configuration file.
    FILE
  }
}
