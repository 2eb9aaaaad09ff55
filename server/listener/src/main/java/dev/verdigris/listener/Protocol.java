package dev.verdigris.listener;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What an [HttpListener] serves.
public interface Protocol {
  /// Adds the handlers for requests to a new connection. Runs on its event loop.
  void serve(ClientChannel connection);

  /// Returns the HTTP versions to offer with ALPN.
  default List<String> versions() {
    return List.of("http/1.1", "http/1.0");
  }

  /// Called for each connection beyond the limit.
  ///
  /// @return the text to send with status 429, or null to close the connection without a response
  default @Nullable String reject() {
    return null;
  }

  /// Ends the requests that would never finish, such as streams. Called once the listener has stopped
  /// accepting connections.
  default void beginShutdown() {}

  /// Waits for the active requests, for a limited time. The listener then closes all connections.
  default void drain() {}
}
