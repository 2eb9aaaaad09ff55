package dev.verdigris.templates;

import java.time.Duration;

/// Receives the events of templates. Called on the threads that render them.
public interface TemplateListener {
  /// Called when the output file has the content that was just rendered.
  ///
  /// @param isWritten whether the content changed; if not, the file was not touched
  default void rendered(Template template, boolean isWritten, long bytes) {}

  /// Called when the rendering, the write, the check or the command has failed.
  ///
  /// @param isRepeated whether the template was already failing for the same reason
  /// @param retryIn the delay before the retry, unless something changes first
  default void failed(
      Template template, Stage stage, String reason, boolean isRepeated, Duration retryIn) {}

  /// Called when another program has changed or deleted the output file.
  default void edited(Template template) {}

  /// Called with each line that the template passes to `print`.
  default void printed(Template template, String line) {}

  /// What has failed.
  enum Stage {
    /// The rendering, the write or the check.
    FILE,
    COMMAND
  }
}
