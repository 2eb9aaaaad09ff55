package dev.verdigris.templates;

import java.time.Duration;

/// Is told what becomes of templates, on the threads that render them.
public interface TemplateListener {
  /// The file shows the rows there are.
  void rendered(Template template, Rendering rendering);

  /// The file is as it was.
  ///
  /// @param retryIn when the next try is, if nothing changes before
  void failed(Template template, String reason, Duration retryIn);

  /// What the template prints with `print`.
  void printed(Template template, String line);
}
