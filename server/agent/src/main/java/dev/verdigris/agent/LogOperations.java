package dev.verdigris.agent;

import dev.verdigris.admin.AdminHandler.Replies;
import dev.verdigris.logs.LogFilter;
import dev.verdigris.logs.Logging;
import java.io.IOException;
import java.util.function.Supplier;

/// How much is logged, until the node is told otherwise or ends.
///
/// @param configured what a reset goes back to
record LogOperations(Supplier<LogFilter> configured) {
  void reset(Replies replies) throws IOException {
    Logging.set(configured.get());
    replies.log("the log filter is " + configured.get());
  }

  /// Differs from upstream, which reports what is invalid before it applies the rest: its clients
  /// stop reading there.
  void set(LogFilter filter, Replies replies) throws IOException {
    if (filter.text().isEmpty()) {
      throw new IllegalArgumentException(
          "nothing has changed: "
              + (filter.invalid().isEmpty()
                  ? "the filter is empty; write a level, such as info"
                  : String.join("; ", filter.invalid())));
    }
    Logging.set(filter);
    replies.log("the log filter is " + filter);
    if (!filter.invalid().isEmpty()) {
      throw new IllegalArgumentException(
          "left out of the filter: " + String.join("; ", filter.invalid()));
    }
  }
}
