package dev.verdigris.console;

/// The `[console]` section.
public record ConsoleConfig(boolean isEnabled) {
  /// The path of the console on each listener of the HTTP API.
  public static final String PATH = "/ui";
}
