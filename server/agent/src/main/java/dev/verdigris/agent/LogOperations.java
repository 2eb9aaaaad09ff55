package dev.verdigris.agent;

import dev.verdigris.admin.AdminHandler.Replies;
import dev.verdigris.logs.LogFilter;
import dev.verdigris.logs.Logging;
import java.io.IOException;
import java.util.function.Supplier;

/// The admin commands that change the log filter. A change lasts until the next change or until the
/// process exits.
///
/// @param configured supplies the filter that a reset restores
record LogOperations(Supplier<LogFilter> configured) {
  void reset(Replies replies) throws IOException {
    Logging.set(configured.get());
    replies.log("the log filter is " + configured.get());
  }

  /// Applies the valid directives and then reports the invalid ones. Corrosion reports them first,
  /// but its clients stop reading at the error.
  void set(LogFilter filter, Replies replies) throws IOException {
    if (filter.text().isEmpty()) {
      throw new IllegalArgumentException(
          "the log filter was not changed: "
              + (filter.invalid().isEmpty()
                  ? "the filter is empty; specify a level, such as info"
                  : String.join("; ", filter.invalid())));
    }
    Logging.set(filter);
    replies.log("the log filter is " + filter);
    if (!filter.invalid().isEmpty()) {
      throw new IllegalArgumentException(
          "ignored invalid directives: " + String.join("; ", filter.invalid()));
    }
  }
}
