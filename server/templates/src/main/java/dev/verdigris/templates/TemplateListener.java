package dev.verdigris.templates;

import java.time.Duration;

/// Receives the results of rendering. Called on the threads that render the templates.
public interface TemplateListener {
  /// Called when the output file is up to date.
  void rendered(Template template, Rendering rendering);

  /// Called when rendering has failed. The output file is unchanged.
  ///
  /// @param retryIn the delay before the retry, unless something changes first
  void failed(Template template, String reason, Duration retryIn);

  /// Called with each line that the template passes to `print`.
  void printed(Template template, String line);
}
