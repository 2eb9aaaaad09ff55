package dev.verdigris.config;

/// How relative paths are meant.
public record PathsConfig(RelativeTo relativeTo) {
  /// Where they begin.
  public enum RelativeTo {
    /// In the folder in which the command was started.
    WORKING_FOLDER,
    /// In the folder of the configuration file.
    FILE
  }
}
